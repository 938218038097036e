"""Tests the result and the failure message of wait_for()."""

import unittest

from support.waiting import observed, wait_for


class WaitForTest(unittest.TestCase):
    def test_returns_the_first_true_result(self):
        results = iter([None, 0, "first", "second"])
        self.assertEqual(wait_for(lambda: next(results), "a result", interval_seconds=0), "first")

    def test_timeout_reports_what_the_condition_observed(self):
        with self.assertRaisesRegex(AssertionError, "waiting for readiness; GET /readyz returned 503"):
            wait_for(lambda: observed("GET /readyz", 503) == 200, "readiness", seconds=0)

    def test_timeout_ignores_observations_before_the_wait(self):
        observed("GET /readyz", 503)
        with self.assertRaisesRegex(AssertionError, "the condition returned 0"):
            wait_for(lambda: 0, "an order", seconds=0)
