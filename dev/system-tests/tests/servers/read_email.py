"""Reads an email with Python's strict parser, and prints its headers and parts as JSON.

Usage: read_email.py FILE
"""

import base64
import email
import email.policy
import json
import sys


def described(part):
    return {
        "type": part.get_content_type(),
        "parameters": dict(part["content-type"].params),
        "base64": base64.b64encode(part.get_payload(decode=True) or b"").decode(),
    }


with open(sys.argv[1], "rb") as file:
    message = email.message_from_binary_file(file, policy=email.policy.strict)
headers = {name.lower(): str(value).strip() for name, value in message.items()}
print(json.dumps({"headers": headers, "parts": list(map(described, message.walk()))}))
