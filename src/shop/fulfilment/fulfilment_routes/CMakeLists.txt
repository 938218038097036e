# The HTTP routes and the workers of paid orders.
