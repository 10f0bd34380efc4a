"""Requests a page about 20 times per second, and writes each status or error as a line to a file.

    http-load.py ADDRESS PORT FILE
"""
import http.client
import sys
import time

with open(sys.argv[3], "w", buffering=1) as results:
    while True:
        connection = http.client.HTTPConnection(sys.argv[1], int(sys.argv[2]), timeout=30)
        try:
            connection.request("GET", "/")
            response = connection.getresponse()
            response.read()
            print(response.status, file=results)
        except (OSError, http.client.HTTPException) as error:
            print(repr(error), file=results)
        connection.close()
        time.sleep(0.05)
