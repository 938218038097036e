#!/usr/bin/env python3
"""Writes a C++ header with one contracts::Method constant for each RPC of a .proto file (docs/adr/0110).

Usage: make_rpc_methods.py PROTOC PROTO_PATH FILE OUTPUT

FILE is relative to PROTO_PATH. Fails without writing OUTPUT if a method streams or has no complete policy.
"""

import collections
import pathlib
import subprocess
import sys

POLICY_FILE = "bookstore/rpc/v1/policy.proto"
POLICY_OPTION = "[bookstore.rpc.v1.policy]"

HEADER = """\
// Generated from {stem}.proto by tools/make_rpc_methods.py. Do not edit.
#pragma once

#include "{stem}.pb.h"
#include "contracts/method.h"

namespace {namespace} {{
{methods}
}}  // namespace {namespace}
"""

METHOD = """
inline constexpr std::string_view k{name}Callers[] = {{{callers}}};
inline constexpr ::bookstore::contracts::Method<{request}, {reply}> k{name}{{
    .service = "{service}",
    .name = "{name}",
    .traffic_class = ::bookstore::failure_policy::TrafficClass::k{traffic_class},
    .callers = k{name}Callers}};
"""


def parse_message(lines):
    """Reads protoc's text format, which has one field per line. Returns the list of values of each field."""
    fields = collections.defaultdict(list)
    for line in lines:
        if line == "}":
            break
        if line.endswith(" {"):
            fields[line.removesuffix(" {")].append(parse_message(lines))
        else:
            name, value = line.split(": ", 1)
            fields[name].append(value.strip('"'))
    return fields


def read_descriptor(protoc, proto_path, file):
    """Returns the FileDescriptorProto of `file`. protoc also decodes it, so no protobuf module is needed."""
    command = [protoc, "--proto_path", proto_path]
    encoded = subprocess.check_output([*command, "--descriptor_set_out=/dev/stdout", file])
    text = subprocess.check_output([*command, "--decode=google.protobuf.FileDescriptorSet", POLICY_FILE], input=encoded)
    return parse_message(line.strip() for line in text.decode().splitlines())["file"][0]


def cpp_name(proto_name):
    return proto_name.replace(".", "::")


def method_constant(service, method):
    name = method["name"][0]
    if method["client_streaming"] or method["server_streaming"]:
        sys.exit(f"{service}.{name}: streaming is not supported")
    if not method["options"] or not method["options"][0][POLICY_OPTION]:
        sys.exit(f'{service}.{name}: the method has no policy; see "Adding an RPC" in CONTRIBUTING.md')
    policy = method["options"][0][POLICY_OPTION][0]
    for field in ("callers", "traffic_class"):
        # protoc accepts any number for an enum of proto3.
        if not policy[field] or any(value.endswith("_UNSPECIFIED") or not value.isupper() for value in policy[field]):
            sys.exit(f"{service}.{name}: the policy has no valid {field}; see proto/{POLICY_FILE}")
    return METHOD.format(
        service=service,
        name=name,
        request=cpp_name(method["input_type"][0]),
        reply=cpp_name(method["output_type"][0]),
        traffic_class=policy["traffic_class"][0].title().replace("_", ""),
        callers=", ".join(f'"{caller.lower()}"' for caller in policy["callers"]),
    )


def main(protoc, proto_path, file, output):
    descriptor = read_descriptor(protoc, proto_path, file)
    package = descriptor["package"][0]
    methods = [
        method_constant(f"{package}.{service['name'][0]}", method)
        for service in descriptor["service"]
        for method in service["method"]
    ]
    pathlib.Path(output).write_text(
        HEADER.format(stem=file.removesuffix(".proto"), namespace=cpp_name(package), methods="".join(methods))
    )


if __name__ == "__main__":
    if len(sys.argv) != 5:
        sys.exit(__doc__)
    main(*sys.argv[1:])
