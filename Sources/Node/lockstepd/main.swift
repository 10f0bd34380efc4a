import Daemon
import Glibc
import Linux

exit(Daemon.main(Array(processArguments().dropFirst())))
