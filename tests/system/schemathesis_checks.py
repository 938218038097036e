"""Custom checks for `./bookstore test --suite schemathesis`."""

import jsonschema_rs
import schemathesis
from schemathesis.core.failures import AcceptedNegativeData
from schemathesis.generation import GenerationMode

# Errors that the schema cannot express: too many copies across lines, an unknown book, a card number in a name,
# or a voucher that cannot be used.
NOT_IN_SCHEMA = {
    "quantity_limit",
    "unknown_book",
    "card_number",
    "voucher_unknown",
    "voucher_expired",
    "voucher_used_up",
    "voucher_minimum",
    "voucher_not_applicable",
}
# The document gives each field one type, but the server converts these fields of forms (docs/api.md).
INTEGERS = {"quantity", "version", "amount", "days", "expiry_month", "expiry_year"}
CODES = {"book_id", "tracking_number", "provider_refund_id", "cvc", "postal_code", "email"}
NULL_IF_EMPTY = {"all", "restock", "returned", "delivery", "disputed", "preview", "amount", "types", "shipping_class"}


@schemathesis.check
def schema_valid_checkout_passes_validation(ctx, response, case):
    """A checkout that matches the schema never fails with `validation_failed`."""
    if case.operation.path != "/v1/checkout" or case.method.upper() != "POST":
        return
    if case.meta is None or case.meta.generation.mode != GenerationMode.POSITIVE:
        return
    if response.status_code != 422 or response.json().get("code") != "validation_failed":
        return
    if not {error["code"] for error in response.json()["errors"]} <= NOT_IN_SCHEMA:
        raise AssertionError(f"the route rejects a body that the schema allows: {response.text}")


def converted(value, name=None):
    if isinstance(value, dict):
        return {key: converted(field, key) for key, field in value.items()}
    if isinstance(value, list):
        return [converted(item) for item in value]
    if name in INTEGERS and isinstance(value, str) and value.strip().isdecimal():
        return int(value)
    if name in CODES and type(value) in (int, float) and value >= 0 and value % 1 == 0:
        return str(int(value))
    return None if name in NULL_IF_EMPTY and value == "" else value


@schemathesis.hook
def filter_failure(ctx, failure, case, response):
    """The server may accept a body that matches the schema only after its conversions."""
    if not isinstance(failure, AcceptedNegativeData):
        return True
    # In any media type but JSON, the server receives a number as the text of its digits.
    is_text = type(case.body) in (int, float, bool) and "json" not in case.media_type
    body = str(case.body) if is_text else converted(case.body)
    if body == case.body:
        return True
    schema = case.operation.definition.raw["requestBody"]["content"][case.media_type]["schema"]
    components = {"components": case.operation.schema.raw_schema["components"]}
    return not jsonschema_rs.is_valid(schema | components, body)
