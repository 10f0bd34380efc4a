#include "CLibPQ.h"

#include "../CLateLibraries/optional.h"

#define LIBRARY "libpq.so.5"

#define FUNCTIONS(F) \
    F(LIBRARY, PGconn *, PQconnectdb, (const char *text), (text)) \
    F(LIBRARY, void, PQreset, (PGconn *connection), (connection)) \
    F(LIBRARY, PGVerbosity, PQsetErrorVerbosity, (PGconn *connection, PGVerbosity verbosity), (connection, verbosity)) \
    F(LIBRARY, PGPing, PQping, (const char *text), (text)) \
    F(LIBRARY, void, PQfinish, (PGconn *connection), (connection)) \
    F(LIBRARY, ConnStatusType, PQstatus, (const PGconn *connection), (connection)) \
    F(LIBRARY, char *, PQerrorMessage, (const PGconn *connection), (connection)) \
    F(LIBRARY, int, PQserverVersion, (const PGconn *connection), (connection)) \
    F(LIBRARY, int, PQsocket, (const PGconn *connection), (connection)) \
    F(LIBRARY, int, PQsendQuery, (PGconn *connection, const char *text), (connection, text)) \
    F(LIBRARY, int, PQconsumeInput, (PGconn *connection), (connection)) \
    F(LIBRARY, int, PQisBusy, (PGconn *connection), (connection)) \
    F(LIBRARY, PGresult *, PQgetResult, (PGconn *connection), (connection)) \
    F(LIBRARY, char *, PQencryptPasswordConn, \
      (PGconn *connection, const char *password, const char *user, const char *method), (connection, password, user, method)) \
    F(LIBRARY, void, PQfreemem, (void *memory), (memory)) \
    F(LIBRARY, ExecStatusType, PQresultStatus, (const PGresult *result), (result)) \
    F(LIBRARY, char *, PQresultErrorMessage, (const PGresult *result), (result)) \
    F(LIBRARY, int, PQntuples, (const PGresult *result), (result)) \
    F(LIBRARY, int, PQnfields, (const PGresult *result), (result)) \
    F(LIBRARY, char *, PQgetvalue, (const PGresult *result, int row, int column), (result, row, column)) \
    F(LIBRARY, void, PQclear, (PGresult *result), (result))

LATE_OPTIONAL(lockstep_load_libpq, FUNCTIONS)
