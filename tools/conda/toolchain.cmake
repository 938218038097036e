# Installed at the top of the conda-forge environment. The host's libraries were built for another
# compiler and C library, so CMake must not find them.
set(CMAKE_CXX_COMPILER "${CMAKE_CURRENT_LIST_DIR}/bin/g++")
set(CMAKE_FIND_ROOT_PATH "${CMAKE_CURRENT_LIST_DIR}" "${CMAKE_CURRENT_LIST_DIR}/x86_64-conda-linux-gnu/sysroot")
foreach(kind IN ITEMS INCLUDE LIBRARY PACKAGE)
  set(CMAKE_FIND_ROOT_PATH_MODE_${kind} ONLY)
endforeach()
