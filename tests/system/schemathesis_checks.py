"""Checks of our own for `./bookstore test --suite schemathesis`."""
import schemathesis
from schemathesis.generation import GenerationMode

# Lines of one book that are too many together, a book that there is not, a card number as a name.
BEYOND_FORM = {"quantity_limit", "unknown_book", "card_number"}


@schemathesis.check
def a_good_form_is_only_refused_by_a_verdict(ctx, response, case):
    """The schema of a checkout is the form of a checkout: what it allows is never `validation_failed`."""
    if case.operation.path != "/v1/checkout" or case.method.upper() != "POST":
        return
    if case.meta is None or case.meta.generation.mode != GenerationMode.POSITIVE:
        return
    if response.status_code != 422 or response.json().get("code") != "validation_failed":
        return
    if not {error["code"] for error in response.json()["errors"]} <= BEYOND_FORM:
        raise AssertionError(f"the schema allows what the route refuses: {response.text}")
