import Glibc
import WitnessModel

exit(WitnessModelTool.run(arguments: Array(CommandLine.arguments.dropFirst())))
