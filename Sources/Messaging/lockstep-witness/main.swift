internal import Glibc

signal(SIGPIPE, SIG_IGN)
exit(WitnessCommand.main(Array(CommandLine.arguments.dropFirst())))
