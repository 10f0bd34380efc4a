# Builds the C client libraries. Targets: all (the default), one library such as ckpt, install, lint and clean.
#
# Each AIS library is built twice, because a few layouts differ between OpenSAF and OpenAIS:
#
#             Header                pkg-config     Development link
#   OpenSAF   <saCkpt.h>            opensaf-ckpt   LIBDIR/libSaCkpt.so
#   OpenAIS   <openais/saCkpt.h>    libSaCkpt      LIBDIR/openais/libSaCkpt.so
#
# As in OpenAIS, libSaCkpt.pc adds the openais directory to the include path, so <saCkpt.h> then selects that variant too.
# Where the layouts differ, an OpenAIS header refers to a symbol that only the matching library has. So a plain -lSaCkpt
# fails to link instead of corrupting memory at run time.
BUILD = ../.build/libraries
PREFIX ?= /usr/local
LIBDIR ?= $(PREFIX)/lib
DESTDIR ?=
CFLAGS ?= -O2 -g -fstack-protector-strong -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2

# The name, the symbol version, the soname's number in OpenAIS or Corosync 1.4, and the soname's number in OpenSAF.
clm    := SaClm  OPENAIS_CLM_B.01.01  3 0
ckpt   := SaCkpt OPENAIS_CKPT_B.01.01 3 1
evt    := SaEvt  OPENAIS_EVT_B.01.01  3 1
lck    := SaLck  OPENAIS_LCK_B.01.01  3 0
msg    := SaMsg  OPENAIS_MSG_B.01.01  4 1
amf    := SaAmf  OPENAIS_AMF_B.01.01  3 0
tmr    := SaTmr  OPENAIS_TMR_A.01.01  3
evs    := evs    COROSYNC_EVS_2.0     4
confdb := confdb COROSYNC_CONFDB_1.0  4
DIFFERENT_LAYOUTS := Ckpt Amf
evs_LIBS := -lcpg
confdb_LIBS := -lcmap -lcfg

present = $(foreach library,$1,$(if $(wildcard $(library)/*.c),$(library)))
AIS := $(call present,clm ckpt evt lck msg amf tmr)
COROSYNC := $(call present,evs confdb)
# The libraries that `all` and `install` handle.
LIBRARIES ?= $(AIS) $(COROSYNC)

name = lib$(word 1,$($1))
soname = $(call name,$1).so.$(word 3,$($1))
opensaf_soname = $(if $(word 4,$($1)),$(call name,$1).so.$(word 4,$($1)))
header = $(if $(filter $1,$(AIS)),$(patsubst Sa%,sa%.h,$(word 1,$($1))),corosync/$1.h)
guard = $(if $(filter $1,$(DIFFERENT_LAYOUTS)),openais_headers_need_the_flags_from_pkg_config_libSa$1)
objects = $(patsubst %.c,$(BUILD)/objects/$1/%.o,$(wildcard $(addsuffix /*.c,$2)))

# The files of a library, relative to the library directory and to the include directory.
library_files = $(call soname,$1) $(call name,$1).so pkgconfig/$(call name,$1).pc \
	$(if $(call opensaf_soname,$1),$(call opensaf_soname,$1) openais/$(call name,$1).so pkgconfig/opensaf-$1.pc)
header_files = $(call header,$1) $(notdir $(wildcard include/$(basename $(call header,$1))_*.h)) \
	$(if $(filter $1,$(AIS)),openais/$(call header,$1) saAis.h openais/saAis.h)
all_of = $(sort $(foreach library,$(LIBRARIES),$(call $1,$(library))))

# -fexceptions runs cleanup functions when a thread is canceled. Fork handlers and threads rule out unloading.
COMPILE = $(CC) -std=gnu11 -D_GNU_SOURCE -Wall -Wextra -Werror -fPIC -fvisibility=hidden -fexceptions -pthread \
	-Iinclude -Icommon -MMD -MP $(CPPFLAGS) $(CFLAGS)
LINK = $(CC) -shared -pthread -Wl,-z,defs,-z,nodelete,-z,relro,-z,now $(CFLAGS) $(LDFLAGS)
comma := ,

.PHONY: all install lint clean $(AIS) $(COROSYNC)
.DELETE_ON_ERROR:
$(V).SILENT:

all: $(LIBRARIES)

$(BUILD)/objects/opensaf/%.o: %.c Makefile
	mkdir -p $(@D)
	$(COMPILE) -c $< -o $@

$(BUILD)/objects/openais/%.o: %.c Makefile
	mkdir -p $(@D)
	$(COMPILE) -DLOCKSTEP_OPENAIS_ABI -c $< -o $@

$(BUILD)/include/openais/sa%.h: Makefile
	mkdir -p $(@D)
	printf '%s\n' '#define LOCKSTEP_OPENAIS_ABI 1' '#include "../sa$*.h"' $(if $(call guard,$*), \
		'#ifndef LOCKSTEP_OPENAIS_$*_GUARD' '#define LOCKSTEP_OPENAIS_$*_GUARD' \
		'extern void lockstep_sa$*_guard(void) __asm__("$(call guard,$*)");' \
		'static void (*const lockstep_sa$*_check)(void) __attribute__((used)) = lockstep_sa$*_guard;' '#endif') >$@

$(BUILD)/include/%.h: include/%.h
	install -D -m 644 $< $@

# Arguments: the library, its soname, the variant of its objects, and the guard symbol if it has one.
define shared_library
$(BUILD)/lib/$2: $(call objects,$3,$1 $(if $(filter $1,$(AIS)),common)) $(BUILD)/objects/$3/common/handles.o
	mkdir -p $$(@D)
	echo '$(word 2,$($1)) { global: $(if $(filter $1,$(AIS)),sa,$1_)*; $(if $4,$4;) local: *; };' >$(BUILD)/objects/$2.map
	$$(LINK) -Wl,-soname,$2,--version-script,$(BUILD)/objects/$2.map $(if $4,-Wl$$(comma)--defsym$$(comma)$4=saAisNameLend) \
		$$^ $($1_LIBS) -o $$@
endef

# Arguments: the link, and its target relative to the link.
define development_link
$(BUILD)/lib/$1: | $(BUILD)/lib/$(notdir $2)
	mkdir -p $$(@D)
	ln -sf $2 $$@
endef

# Arguments: the library, the package's name, its version, and the subdirectories for headers and for the link.
define pkg_config_file
$(BUILD)/lib/pkgconfig/$2.pc: Makefile
	mkdir -p $$(@D)
	printf '%s\n' 'libdir=$(abspath $(BUILD))/lib' 'includedir=$(abspath $(BUILD))/include' '' 'Name: $2' \
		'Description: The $(call name,$1) client library of Lockstep' 'Version: $3' \
		'Libs: -L$$$${libdir}$5 -l$(word 1,$($1))' 'Cflags: -I$$$${includedir}$4' >$$@
endef

# The versions in the pkg-config files are those of the releases whose interfaces the libraries provide.
define rules
$1: $(addprefix $(BUILD)/lib/,$(call library_files,$1)) $(addprefix $(BUILD)/include/,$(call header_files,$1))
$(call shared_library,$1,$(call soname,$1),openais,$(call guard,$(patsubst Sa%,%,$(word 1,$($1)))))
$(call development_link,$(call name,$1).so,$(or $(call opensaf_soname,$1),$(call soname,$1)))
ifneq ($(call opensaf_soname,$1),)
$(call shared_library,$1,$(call opensaf_soname,$1),opensaf,)
$(call development_link,openais/$(call name,$1).so,../$(call soname,$1))
$(call pkg_config_file,$1,opensaf-$1,5.21.03,,)
$(call pkg_config_file,$1,$(call name,$1),1.1.4,/openais,/openais)
else ifneq ($(filter $1,$(AIS)),)
$(call pkg_config_file,$1,$(call name,$1),1.1.4,/openais,)
else
$(call pkg_config_file,$1,$(call name,$1),1.4.10,,)
endif
endef

$(foreach library,$(AIS) $(COROSYNC),$(eval $(call rules,$(library))))

install: all
	set -e; for file in $(call all_of,header_files); do \
		install -D -m 644 $(BUILD)/include/$$file "$(DESTDIR)$(PREFIX)/include/$$file"; \
	done
	set -e; for file in $(call all_of,library_files); do \
		target="$(DESTDIR)$(LIBDIR)/$$file"; \
		install -D -m 644 $(BUILD)/lib/$$file "$$target"; \
		case $$file in \
		*.so) ln -sf "$$(readlink $(BUILD)/lib/$$file)" "$$target" ;; \
		*.pc) sed -i 's|^libdir=.*|libdir=$(LIBDIR)|; s|^includedir=.*|includedir=$(PREFIX)/include|' "$$target" ;; \
		esac; \
	done

# Programs include the headers with their own compiler settings, which can be old.
lint: all
	set -e; for compiler in '$(CC) -x c -std=c89' '$(CXX) -x c++'; do for variant in . openais; do \
		(cd $(BUILD)/include/$$variant && printf '#include "%s"\n' sa*.h | $$compiler -I. -pedantic -Wall -Wextra -Werror -fsyntax-only -); \
	done; done

clean:
	rm -rf $(BUILD)/objects $(BUILD)/lib $(BUILD)/include

-include $(wildcard $(BUILD)/objects/*/*/*.d)
