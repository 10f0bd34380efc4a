#include "../CLibXML2/shim.h"
#include "late.h"

// libxml2 2.14 changed its soname. The functions below, and the offsets of the structure members that XMLTree uses, are
// the same on both sides of that change, so one binary works with either library. Before using another function or
// member, compare the headers of both.
#if LIBXML_VERSION >= 21400
LATE_SONAMES("libxml2.so.16", "libxml2.so.2")
#else
LATE_SONAMES("libxml2.so.2", "libxml2.so.16")
#endif

#define XML(result, name, parameters, arguments) LATE(soname(), result, name, parameters, arguments)

// Parsing.
XML(void, xmlInitParser, (void), ())
XML(xmlParserCtxtPtr, xmlNewParserCtxt, (void), ())
XML(void, xmlFreeParserCtxt, (xmlParserCtxtPtr context), (context))
XML(void, xmlStopParser, (xmlParserCtxtPtr context), (context))
XML(xmlDocPtr, xmlCtxtReadMemory,
    (xmlParserCtxtPtr context, const char *text, int size, const char *url, const char *encoding, int options),
    (context, text, size, url, encoding, options))

// Documents.
XML(xmlDocPtr, xmlNewDoc, (const xmlChar *version), (version))
XML(void, xmlFreeDoc, (xmlDocPtr document), (document))
XML(xmlNodePtr, xmlDocSetRootElement, (xmlDocPtr document, xmlNodePtr root), (document, root))
XML(xmlNodePtr, xmlNewDocNode, (xmlDocPtr document, xmlNsPtr space, const xmlChar *name, const xmlChar *content),
    (document, space, name, content))
XML(xmlNodePtr, xmlNewDocText, (const xmlDoc *document, const xmlChar *content), (document, content))
XML(xmlAttrPtr, xmlNewProp, (xmlNodePtr node, const xmlChar *name, const xmlChar *value), (node, name, value))
XML(xmlNodePtr, xmlAddChild, (xmlNodePtr parent, xmlNodePtr child), (parent, child))
XML(void, xmlFreeNode, (xmlNodePtr node), (node))

// RELAX NG.
XML(xmlRelaxNGParserCtxtPtr, xmlRelaxNGNewMemParserCtxt, (const char *text, int size), (text, size))
XML(void, xmlRelaxNGFreeParserCtxt, (xmlRelaxNGParserCtxtPtr context), (context))
XML(void, xmlRelaxNGSetParserStructuredErrors,
    (xmlRelaxNGParserCtxtPtr context, xmlStructuredErrorFunc handler, void *data), (context, handler, data))
XML(xmlRelaxNGPtr, xmlRelaxNGParse, (xmlRelaxNGParserCtxtPtr context), (context))
XML(void, xmlRelaxNGFree, (xmlRelaxNGPtr schema), (schema))
XML(xmlRelaxNGValidCtxtPtr, xmlRelaxNGNewValidCtxt, (xmlRelaxNGPtr schema), (schema))
XML(void, xmlRelaxNGFreeValidCtxt, (xmlRelaxNGValidCtxtPtr context), (context))
XML(void, xmlRelaxNGSetValidStructuredErrors,
    (xmlRelaxNGValidCtxtPtr context, xmlStructuredErrorFunc handler, void *data), (context, handler, data))
XML(int, xmlRelaxNGValidateDoc, (xmlRelaxNGValidCtxtPtr context, xmlDocPtr document), (context, document))
