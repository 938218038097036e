# The HTTP routes of checkouts and orders.
