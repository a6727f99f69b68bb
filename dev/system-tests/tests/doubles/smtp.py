"""A mail server that is as strict, and as slow, as the standards let one be. It delivers nothing: mails go into a folder.

    python3 smtp.py --listen 127.0.0.1:0 --folder mails [--only-from shop.example] [--accept-after 65] [--silent]

It prints `ready: URL`, then one line for each mail that it took or refused. No domain has the mailbox `nobody`.
"""

import argparse
import pathlib
import re
import socketserver
import time
from typing import Any


class Conversation(socketserver.StreamRequestHandler):
    options: argparse.Namespace

    def handle(self) -> None:
        if self.options.silent:
            # Five minutes are allowed for the greeting: https://www.rfc-editor.org/rfc/rfc5321#section-4.5.3.2.1
            print("connected, and not greeted", flush=True)
            while self.rfile.readline():
                pass
            print("disconnected", flush=True)
            return
        self.sender: str | None = None
        self.readers: list[str] = []
        self.say("220 mail.example ESMTP")
        while line := self.rfile.readline():
            verb, _, rest = line.decode("utf-8", "replace").strip().partition(" ")
            if verb.upper() == "QUIT":
                self.say("221 2.0.0 bye")
                return
            self.obey(verb.upper(), rest)

    def obey(self, verb: str, rest: str) -> None:
        match verb:
            case "EHLO":
                utf8 = ["250-SMTPUTF8"] if self.options.smtputf8 else []
                self.say("250-mail.example", "250-8BITMIME", *utf8, "250 SIZE 10000000")
            case "HELO" | "NOOP":
                self.say("250 mail.example")
            case "RSET":
                self.sender, self.readers = None, []
                self.say("250 2.0.0 forgotten")
            case "MAIL" if "SMTPUTF8" in rest.upper() and not self.options.smtputf8:
                # https://www.rfc-editor.org/rfc/rfc5321#section-4.1.1.11
                self.refuse(
                    f"sender {address(rest)}", "555 5.5.4 SMTPUTF8 is not offered"
                )
            case "MAIL":
                self.mail(address(rest))
            case "RCPT":
                self.rcpt(address(rest))
            case "DATA":
                self.data()
            case _:
                self.say("502 5.5.1 not known here")

    def say(self, *lines: str) -> None:
        self.wfile.write("".join(line + "\r\n" for line in lines).encode())

    def refuse(self, what: str, answer: str) -> None:
        print(f"refused {what}: {answer}", flush=True)
        self.say(answer)

    def mail(self, sender: str) -> None:
        domain = sender.rpartition("@")[2]
        if self.sender is not None:
            self.say("503 5.5.1 a mail is begun already")
        elif "." not in domain:
            # https://www.rfc-editor.org/rfc/rfc5321#section-2.3.5
            # https://www.postfix.org/postconf.5.html#reject_non_fqdn_sender
            self.refuse(
                f"sender {sender}", "504 5.5.2 a fully qualified domain is needed"
            )
        elif self.options.only_from not in (None, domain.lower()):
            # https://www.postfix.org/postconf.5.html#reject_sender_login_mismatch
            self.refuse(f"sender {sender}", "553 5.7.1 not owned by this account")
        else:
            self.sender = sender
            self.say("250 2.1.0 ok")

    def rcpt(self, reader: str) -> None:
        if self.sender is None:
            self.say("503 5.5.1 MAIL first")
        elif not reader.isascii() and not self.options.smtputf8:
            # https://www.rfc-editor.org/rfc/rfc6531#section-3.5
            self.refuse(
                f"reader {reader}", "553 5.6.7 non-ASCII addresses are not permitted"
            )
        elif reader.startswith("nobody@"):
            # A mailbox that does not exist: https://www.rfc-editor.org/rfc/rfc3463#section-3.2
            self.refuse(f"reader {reader}", "550 5.1.1 no such mailbox")
        else:
            self.readers.append(reader)
            self.say("250 2.1.5 ok")

    def data(self) -> None:
        if not self.readers:
            self.say("503 5.5.1 RCPT first")
            return
        self.say("354 go on, end with a dot")
        lines = []
        while (line := self.rfile.readline()) not in (b".\r\n", b""):
            lines.append(line[1:] if line.startswith(b"..") else line)
        if not line:
            return
        if any(len(line) > 1000 for line in lines):
            # https://www.rfc-editor.org/rfc/rfc5321#section-4.5.3.1.6
            self.sender, self.readers = None, []
            self.refuse("a mail", "500 5.5.2 a line is too long")
            return
        text = b"".join(lines)
        found = re.search(rb"(?im)^message-id:\s*<?([^>\r\n]+)", text)
        name = found[1].decode() if found else "without-an-id"
        # From here on the mail is ours, whether or not the sender still waits for the answer. Ten minutes are allowed for it:
        # https://www.rfc-editor.org/rfc/rfc5321#section-4.5.3.2.6
        number = len(list(self.options.folder.iterdir())) + 1
        file = f"{number:04}-{re.sub('[^A-Za-z0-9.@-]', '_', name)}.eml"
        (self.options.folder / file).write_bytes(text)
        print(f"took {name} to {', '.join(self.readers)}", flush=True)
        self.sender, self.readers = None, []
        time.sleep(self.options.accept_after)
        self.say("250 2.0.0 taken")


def address(text: str) -> str:
    """Returns the text between the angle brackets of a MAIL or RCPT."""
    found = re.search(r"<([^>]*)>", text)
    return found[1] if found else ""


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True

    def handle_error(self, request: Any, client_address: Any) -> None:
        """A client that closes its connection in the middle is no error of ours."""


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--listen", default="127.0.0.1:0", help="port 0: any free one")
    parser.add_argument("--folder", type=pathlib.Path, default=pathlib.Path("mails"))
    parser.add_argument(
        "--only-from",
        metavar="DOMAIN",
        help="the one domain that this account may write from",
    )
    parser.add_argument(
        "--accept-after",
        type=float,
        default=0,
        metavar="SECONDS",
        help="between the dot and its answer",
    )
    parser.add_argument(
        "--smtputf8", action="store_true", help="take addresses beyond ASCII"
    )
    parser.add_argument(
        "--silent", action="store_true", help="take connections and say nothing"
    )
    Conversation.options = options = parser.parse_args()
    options.folder.mkdir(parents=True, exist_ok=True)
    host, port = options.listen.rsplit(":", 1)
    server = Server((host, int(port)), Conversation)
    print(f"ready: smtp://{host}:{server.server_address[1]}", flush=True)
    server.serve_forever()


if __name__ == "__main__":
    main()
