"""Decodes OTLP requests with the standard's own messages. Runs in the environment of otlp.requirements.txt.

Each input line is one request in hexadecimal, and each output line is the JSON list of its spans.
"""

import json
import sys

from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
from opentelemetry.proto.trace.v1.trace_pb2 import Span, Status


def attributes(pairs):
    assert len({pair.key for pair in pairs}) == len(pairs), f"repeated key in {pairs}"
    return {pair.key: getattr(pair.value, pair.value.WhichOneof("value")) for pair in pairs}


def spans(body):
    request = ExportTraceServiceRequest.FromString(body)
    request.DiscardUnknownFields()
    assert request.ByteSize() == len(body), "the request has fields that the standard does not define"
    return [
        {
            "trace": span.trace_id.hex(),
            "id": span.span_id.hex(),
            "parent": span.parent_span_id.hex(),
            "name": span.name,
            "kind": Span.SpanKind.Name(span.kind).removeprefix("SPAN_KIND_").lower(),
            "start_ns": span.start_time_unix_nano,
            "end_ns": span.end_time_unix_nano,
            "failed": span.status.code == Status.STATUS_CODE_ERROR,
            "attributes": attributes(span.attributes),
            "resource": attributes(process.resource.attributes),
        }
        for process in request.resource_spans
        for scope in process.scope_spans
        for span in scope.spans
    ]


for line in sys.stdin:
    print(json.dumps(spans(bytes.fromhex(line))), flush=True)
