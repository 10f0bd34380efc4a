// This file has no code. SwiftPM notices a change in any file that a C source reads, but not in the header of a system library
// target or in a file of link options. Reading them here rebuilds what depends on this target, which all programs but the witness do.
#include "../CBZip2/shim.h"
#include "../CJansson/shim.h"
#include "../CLibXML2/shim.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

__attribute__((unused)) static const char link_options[] = {
#embed "../../../tools/link/daemon" suffix(,)
#embed "../../../tools/link/tool"
};
