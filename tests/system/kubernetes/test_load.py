"""The measurement on which the scenarios' time limit depends."""

from load import Checkout, seconds_until_sales_resume


def sale(started, ended, outcome="completed"):
    return Checkout("", started, ended, outcome=outcome)


def test_sales_resume_with_the_first_completion_after_the_failure():
    assert seconds_until_sales_resume([sale(9, 10.5), sale(11, 14), sale(12, 13)], failure_time=10) == 3


def test_single_success_during_an_outage_does_not_end_it():
    checkouts = [sale(11, 12), sale(13, 30), sale(20, 21, "failed"), sale(29, 31)]
    assert seconds_until_sales_resume(checkouts, failure_time=10) == 21


def test_sales_have_not_resumed_if_the_last_checkout_of_the_period_is_slow():
    checkouts = [sale(11, 12), sale(13, 30), sale(29, 30)]
    assert seconds_until_sales_resume(checkouts, failure_time=10, end_time=20) == float("inf")
