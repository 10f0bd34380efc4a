internal import Glibc

signal(SIGPIPE, SIG_IGN)
exit(WitnessCommand.run(arguments: Array(CommandLine.arguments.dropFirst())))
