module bindings

go 1.27.0

require trimast v0.0.0

replace trimast => ../../../bindings/go
