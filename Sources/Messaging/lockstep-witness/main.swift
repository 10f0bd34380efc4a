internal import Glibc
internal import SystemAccess

signal(SIGPIPE, SIG_IGN)
exit(WitnessCommand.run(arguments: Array(processArguments().dropFirst())))
