#include "CLateLibraries.h"
#include "late.h"

// The newer EVP functions refuse MD5 on a host in FIPS mode, although these digests have nothing to do with security.
#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/md5.h>
#include <openssl/opensslv.h>

#define TEXT(value) #value
#define SONAME(version) "libcrypto.so." TEXT(version)

LATE(SONAME(OPENSSL_SHLIB_VERSION), unsigned char *, MD5, (const unsigned char *bytes, size_t count, unsigned char *digest),
     (bytes, count, digest))

void lockstep_md5(const unsigned char *bytes, size_t count, unsigned char *digest) { MD5(bytes, count, digest); }
