import Glibc
import NodeRuntime
import SystemAccess

exit(Daemon.main(Array(processArguments().dropFirst())))
