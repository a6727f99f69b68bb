"""A program that is told of events by webhook. It checks signatures, and answers what a test wants.

    python3 receiver.py --listen 127.0.0.1:0 [--secret whsec_…] [--say 503,503,410] [--refuse ticket:created] [--after 12]

It prints `ready: URL`, then one line for each request: time, answer, whether it was signed, id, type.
The signature is that of https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md.
"""

import argparse
import base64
import hashlib
import hmac
import json
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any


class Receiver(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    options: argparse.Namespace
    count = 0
    lock = threading.Lock()

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("content-length") or 0))
        with self.lock:
            answers: list[int] = self.options.say
            answer = answers[min(Receiver.count, len(answers) - 1)]
            Receiver.count += 1
        event = json.loads(body)
        is_signed = not self.options.secret or self.is_signed(body)
        if event.get("type") in self.options.refuse:
            answer = 500
        if not is_signed:
            answer = 401
        signatures = len(self.headers["webhook-signature"].split(" "))
        line = f"{time.time():.1f} {answer} signatures={signatures} {self.headers['webhook-id']} {event.get('type')}"
        with self.lock:
            print(line, flush=True)
        time.sleep(self.options.after)
        self.send_response(answer)
        self.send_header("Content-Length", "0")
        if answer in (429, 503) and self.options.retry_after:
            self.send_header("Retry-After", self.options.retry_after)
        self.end_headers()

    def is_signed(self, body: bytes) -> bool:
        """One of the signatures in the header fits."""
        key = base64.b64decode(self.options.secret.removeprefix("whsec_"))
        signed = (
            f"{self.headers['webhook-id']}.{self.headers['webhook-timestamp']}.".encode()
            + body
        )
        right = (
            "v1,"
            + base64.b64encode(hmac.new(key, signed, hashlib.sha256).digest()).decode()
        )
        return any(
            hmac.compare_digest(right, one)
            for one in self.headers["webhook-signature"].split(" ")
        )

    def log_message(self, *_: Any) -> None:
        """Nothing: each request has its own line."""


def statuses(text: str) -> list[int]:
    return [int(word or 200) for word in text.split(",")]


def words(text: str) -> list[str]:
    return text.split(",")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--listen", default="127.0.0.1:0", help="port 0: any free one")
    parser.add_argument("--secret", help="whsec_…; without, signatures are not checked")
    parser.add_argument(
        "--say",
        default=[200],
        type=statuses,
        help="the first answers; then the last of them, or 200 after a comma",
    )
    parser.add_argument(
        "--refuse",
        default=[],
        type=words,
        metavar="TYPE",
        help="types of events that are always answered 500",
    )
    parser.add_argument(
        "--retry-after", metavar="SECONDS", help="sent with 429 and 503"
    )
    parser.add_argument(
        "--after", type=float, default=0, metavar="SECONDS", help="before each answer"
    )
    Receiver.options = parser.parse_args()
    host, port = Receiver.options.listen.rsplit(":", 1)
    ThreadingHTTPServer.request_queue_size = 128
    server = ThreadingHTTPServer((host, int(port)), Receiver)
    server.daemon_threads = True
    print(f"ready: http://{host}:{server.server_port}", flush=True)
    server.serve_forever()


if __name__ == "__main__":
    main()
