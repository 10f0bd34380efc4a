// SwiftPM's embedInCode would turn these files into array literals, which take Swift most of a minute to compile.
#include "CWebPage.h"

#include <string.h>

#pragma clang diagnostic ignored "-Wc23-extensions"

static const struct {
    const char *name;
    const unsigned char *text;
} files[] = {
    {"alarms.js", (const unsigned char[]){
#embed "../WebUI/Page/alarms.js" suffix(, 0)
    }},
    {"api.js", (const unsigned char[]){
#embed "../WebUI/Page/api.js" suffix(, 0)
    }},
    {"applications.js", (const unsigned char[]){
#embed "../WebUI/Page/applications.js" suffix(, 0)
    }},
    {"cluster.js", (const unsigned char[]){
#embed "../WebUI/Page/cluster.js" suffix(, 0)
    }},
    {"constraints.js", (const unsigned char[]){
#embed "../WebUI/Page/constraints.js" suffix(, 0)
    }},
    {"create.js", (const unsigned char[]){
#embed "../WebUI/Page/create.js" suffix(, 0)
    }},
    {"details.js", (const unsigned char[]){
#embed "../WebUI/Page/details.js" suffix(, 0)
    }},
    {"dialog.js", (const unsigned char[]){
#embed "../WebUI/Page/dialog.js" suffix(, 0)
    }},
    {"dom.js", (const unsigned char[]){
#embed "../WebUI/Page/dom.js" suffix(, 0)
    }},
    {"fencing.js", (const unsigned char[]){
#embed "../WebUI/Page/fencing.js" suffix(, 0)
    }},
    {"form.js", (const unsigned char[]){
#embed "../WebUI/Page/form.js" suffix(, 0)
    }},
    {"graph.js", (const unsigned char[]){
#embed "../WebUI/Page/graph.js" suffix(, 0)
    }},
    {"health.js", (const unsigned char[]){
#embed "../WebUI/Page/health.js" suffix(, 0)
    }},
    {"history.js", (const unsigned char[]){
#embed "../WebUI/Page/history.js" suffix(, 0)
    }},
    {"log.js", (const unsigned char[]){
#embed "../WebUI/Page/log.js" suffix(, 0)
    }},
    {"main.js", (const unsigned char[]){
#embed "../WebUI/Page/main.js" suffix(, 0)
    }},
    {"network.js", (const unsigned char[]){
#embed "../WebUI/Page/network.js" suffix(, 0)
    }},
    {"overview.js", (const unsigned char[]){
#embed "../WebUI/Page/overview.js" suffix(, 0)
    }},
    {"page.css", (const unsigned char[]){
#embed "../WebUI/Page/page.css" suffix(, 0)
    }},
    {"page.html", (const unsigned char[]){
#embed "../WebUI/Page/page.html" suffix(, 0)
    }},
    {"preview.js", (const unsigned char[]){
#embed "../WebUI/Page/preview.js" suffix(, 0)
    }},
    {"resources.js", (const unsigned char[]){
#embed "../WebUI/Page/resources.js" suffix(, 0)
    }},
    {"transition.js", (const unsigned char[]){
#embed "../WebUI/Page/transition.js" suffix(, 0)
    }},
};

const char *lockstep_page_file(const char *name) {
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        if (strcmp(files[i].name, name) == 0) return (const char *)files[i].text;
    }
    return NULL;
}
