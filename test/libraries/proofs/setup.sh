node examples/controller.mjs --install
