module trimast

go 1.27.0
