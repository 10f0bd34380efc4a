#include "CLateLibraries.h"
#include "late.h"

#include <bzlib.h>

// The first name is Debian's, and the second is Red Hat's and SUSE's.
LATE_SONAMES("libbz2.so.1.0", "libbz2.so.1")

#define BZIP2(result, name, parameters, arguments) LATE(soname(), result, name, parameters, arguments)

void lockstep_load_bzip2(void) { soname(); }

BZIP2(int, BZ2_bzBuffToBuffCompress,
      (char *to, unsigned *length, char *from, unsigned count, int block, int verbosity, int work),
      (to, length, from, count, block, verbosity, work))
BZIP2(int, BZ2_bzDecompress, (bz_stream *stream), (stream))
BZIP2(int, BZ2_bzDecompressEnd, (bz_stream *stream), (stream))
BZIP2(int, BZ2_bzDecompressInit, (bz_stream *stream, int verbosity, int small), (stream, verbosity, small))
