/* OpenSAF declares checkpoint tracking in this header. Lockstep declares it in saCkpt.h. */
#include "saCkpt.h"
