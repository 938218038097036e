"""Custom checks for `./bookstore test --suite schemathesis`."""
import schemathesis
from schemathesis.generation import GenerationMode

# Errors that the schema cannot express: too many copies across lines, an unknown book, a card number in a name,
# or a voucher that cannot be used.
NOT_IN_SCHEMA = {"quantity_limit", "unknown_book", "card_number", "voucher_unknown", "voucher_expired",
                 "voucher_used_up", "voucher_minimum", "voucher_not_applicable"}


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
