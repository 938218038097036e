add_subdirectory(cards)
add_subdirectory(raft)
add_subdirectory(tokenizer)
