"""A web application with an SQLite database in its working directory, which it opens only for each request.

    notes.py PORT

PUT /TEXT stores a note, and GET lists all. It answers only after the commit.
"""
import contextlib
import http.server
import socketserver
import sqlite3
import sys


class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self, statement, *values):
        with contextlib.closing(sqlite3.connect("notes.db")) as database, database:
            # With the default, the deletion of the journal is not synced, and a power loss can undo the last commit.
            database.execute("pragma synchronous = extra")
            database.execute("create table if not exists notes (text)")
            rows = database.execute(statement, values).fetchall()
        self.send_response(200)
        self.end_headers()
        self.wfile.write("".join(f"{text}\n" for text, in rows).encode())

    def do_GET(self):
        self.answer("select text from notes")

    def do_PUT(self):
        self.answer("insert into notes values (?)", self.path[1:])

    def log_message(self, *_):
        pass


socketserver.ThreadingTCPServer.allow_reuse_address = socketserver.ThreadingTCPServer.daemon_threads = True
socketserver.ThreadingTCPServer(("", int(sys.argv[1])), Handler).serve_forever()
