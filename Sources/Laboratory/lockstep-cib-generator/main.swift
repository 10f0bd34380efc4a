import Glibc
import SchedulerFuzzing

exit(GeneratorTool.run(arguments: Array(CommandLine.arguments.dropFirst())))
