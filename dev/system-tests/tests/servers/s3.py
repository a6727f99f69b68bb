"""A server on loopback that speaks S3 and keeps everything in memory. Prints the port that it got.

It rejects `POST /BUCKET?delete`, as stores without bulk delete do:
https://github.com/apache/arrow-rs-object-store/issues/731

The listings of the bucket `unlisted` have status 200 and no keys, as those of MinIO had at times:
https://github.com/minio/minio/issues/19257

Usage: s3.py BUCKET...
  BUCKET  a bucket that is there from the beginning
"""

import signal
import sys
import urllib.request
from typing import Any

from moto.s3.models import S3Backend
from moto.s3.responses import S3Response
from moto.server import ThreadedMotoServer


def reject_bulk_delete(*_args: Any, **_kwargs: Any) -> tuple[int, dict[str, str], str]:
    return 405, {}, "<Error><Code>MethodNotAllowed</Code><Message>no bulk delete</Message></Error>"


assert hasattr(S3Response, "_bucket_response_delete_keys"), "moto has renamed its bulk delete"
S3Response._bucket_response_delete_keys = reject_bulk_delete

list_objects = S3Backend.list_objects_v2


def list_short(backend: Any, bucket: Any, prefix: Any, *args: Any, **kwargs: Any) -> Any:
    return list_objects(backend, bucket, "no such prefix" if bucket.name == "unlisted" else prefix, *args, **kwargs)


S3Backend.list_objects_v2 = list_short

server = ThreadedMotoServer(ip_address="127.0.0.1", port=0)
server.start()
_, port = server.get_host_and_port()
for bucket in sys.argv[1:]:
    made = urllib.request.Request(f"http://127.0.0.1:{port}/{bucket}", method="PUT")
    urllib.request.build_opener(urllib.request.ProxyHandler({})).open(made).close()
print(f"ready: {port}", flush=True)
signal.pause()
