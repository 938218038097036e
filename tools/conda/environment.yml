# The direct dependencies of the conda-forge toolchain; tools/packages.sh gives the purpose of each.
# After a change, run make_lock.py. docs/adr/0124 explains what is missing here.
channels: [conda-forge]
dependencies:
  - binutils
  - ccache
  - cli11
  - cmake
  - cmark-gfm
  - expat
  - gmock
  - gtest
  - gxx=16
  - icu
  - libabseil
  - libboost-headers
  - libcurl
  - libgrpc=1.82
  - libgumbo
  - libiconv
  - liblbfgs
  - libprotobuf
  - libsentencepiece
  - libutf8proc
  - libzip
  - make
  - ninja
  - nodejs
  - openssl
  - pkg-config
  - postgresql=18  # Another major version cannot open the existing databases.
  - prometheus-cpp
  - python=3.13
  - rapidcheck
  - re2
  - spdlog
  - sysroot_linux-64=2.28  # The oldest supported glibc.
  - tomlplusplus
  - xxhash
  - zlib
