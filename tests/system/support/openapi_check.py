"""Validates responses against the OpenAPI document, in states of an order that Schemathesis rarely reaches."""

import re

import jsonschema

from support.shop_client import request

_document = {}  # All shops of a run serve the same one.
_valid_shapes = set()


def shape_of(value):
    """Keeps the field names, the types and the strings that could belong to an enumeration."""
    if isinstance(value, dict):
        return frozenset((name, shape_of(field)) for name, field in value.items())
    if isinstance(value, list):
        return list, frozenset(map(shape_of, value))
    return value if isinstance(value, str) and re.fullmatch("[a-z_.]*", value) else type(value)


def check_response(platform, method, path, response):
    """Raises if a JSON response violates its schema. Validation is slow, so it skips the shapes that have passed."""
    if response.headers.get_content_type() != "application/json" or "/v1/" not in path:
        return
    if not _document:
        _document.update(request(platform, "GET", "/openapi.json").json)
    # A literal segment sorts before a parameter.
    route = min(
        route
        for route, methods in _document["paths"].items()
        if method.lower() in methods and re.fullmatch(re.sub(r"{\w+}", "[^/]+", route), path.split("?")[0])
    )
    shape = method, route, response.status, shape_of(response.json)
    if shape not in _valid_shapes:
        content = _document["paths"][route][method.lower()]["responses"][str(response.status)]["content"]
        schema = content["application/json"]["schema"] | {"components": _document["components"]}
        jsonschema.Draft202012Validator(schema).validate(response.json)
        _valid_shapes.add(shape)
