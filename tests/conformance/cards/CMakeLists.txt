# Checks the card and postal code rules against published test vectors.
bookstore_test(NAME card_conformance_test LABELS fast pure
  DEPS validation SRCS public_vectors_test.cc)
