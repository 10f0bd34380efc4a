// This target has no code. It depends on the programs that we ship, so `swift build --target Programs` builds them in
// parallel. `--product` takes only one program, and building them in turn leaves cores idle.
