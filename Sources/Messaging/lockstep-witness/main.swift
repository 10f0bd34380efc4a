internal import Glibc
internal import Linux

signal(SIGPIPE, SIG_IGN)
exit(WitnessCommand.run(arguments: Array(processArguments().dropFirst())))
