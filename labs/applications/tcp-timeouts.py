# Saves orders in PostgreSQL through one psycopg2 connection. The lesson is tcp-timeouts.md.
#
# The settings are connection parameters of libpq, which passes them to the kernel as the socket options of tcp(7).
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Lock

import psycopg2

# The correction. The times are short for the lesson; a real network needs longer ones.
TCP_SETTINGS = {
    "tcp_user_timeout": 2000,  # milliseconds for which a packet may stay unacknowledged
    "keepalives_idle": 1,  # seconds of silence before the first probe
    "keepalives_interval": 1,  # seconds between probes
}
settings = TCP_SETTINGS if os.environ.get("CONFIG") == "corrected" else {}
connection = None
lock = Lock()


def query(sql, *values):
    global connection
    with lock:
        if connection is None or connection.closed:
            connection = psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=2, **settings)
            connection.autocommit = True
        with connection.cursor() as cursor:
            cursor.execute(sql, values)
            return [row[0] for row in cursor] if cursor.description else []


class Shop(BaseHTTPRequestHandler):
    def do_GET(self):
        self.answer("SELECT id FROM orders")

    def do_POST(self):
        self.answer("INSERT INTO orders (id) VALUES (%s)", self.path.split("/")[-1])

    def answer(self, sql, *values):
        try:
            text = "\n".join(query(sql, *values))
            self.send_response(200)
        except psycopg2.Error as error:
            text = str(error)
            self.send_response(500)
        self.send_header("Content-Type", "text/plain")
        self.end_headers()
        self.wfile.write(text.encode())


query("CREATE TABLE IF NOT EXISTS orders (id text NOT NULL)")
ThreadingHTTPServer((os.environ.get("HOST", "127.0.0.1"), int(os.environ["PORT"])), Shop).serve_forever()
