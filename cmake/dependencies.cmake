# Every library as Debian 12 packages it, or a newer one, as Debian 13 does; scripts/setup installs them.
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS headers program_options json url)
find_package(OpenSSL REQUIRED)
find_package(ZLIB REQUIRED)
find_package(Threads REQUIRED)
find_package(yaml-cpp REQUIRED)
find_package(fmt REQUIRED)
find_library(CCTZ cctz REQUIRED)  # the standard library of Debian 12 has no std::chrono::parse
find_package(SQLite3 REQUIRED)
find_package(PkgConfig REQUIRED)
option(DRUIDWATCH_JEMALLOC "Use jemalloc if it is installed" ON)
if(DRUIDWATCH_JEMALLOC AND NOT DRUIDWATCH_SANITIZE)  # sanitizers have their own malloc
  pkg_check_modules(jemalloc IMPORTED_TARGET jemalloc)
endif()
option(DRUIDWATCH_ISAL "Compress answers with ISA-L if it is installed, instead of zlib" ON)
if(DRUIDWATCH_ISAL)
  pkg_check_modules(libisal IMPORTED_TARGET libisal)
endif()
pkg_check_modules(libcurl REQUIRED IMPORTED_TARGET libcurl>=7.87)  # built with OpenSSL
# This .pc file has -isystem. CMake 3.25 makes other flags of it when it takes the answer from its cache.
# Then the second `cmake --preset` would have most modules compiled again.
unset(gssapi_FOUND CACHE)
pkg_check_modules(gssapi REQUIRED IMPORTED_TARGET krb5-gssapi)
pkg_check_modules(prometheus REQUIRED IMPORTED_TARGET prometheus-cpp-core)
pkg_check_modules(libpq REQUIRED IMPORTED_TARGET libpq)
pkg_check_modules(libmariadb REQUIRED IMPORTED_TARGET libmariadb)
pkg_check_modules(libsystemd REQUIRED IMPORTED_TARGET libsystemd)
# This .pc file names the extensions' library as well, which is a package of its own.
pkg_check_modules(cmark_gfm REQUIRED IMPORTED_TARGET libcmark-gfm)
find_path(CMARK_GFM_EXTENSIONS_INCLUDE cmark-gfm-core-extensions.h REQUIRED)

# The ZooKeeper C client ships neither a CMake package nor a .pc file.
find_library(ZOOKEEPER_ST zookeeper_st REQUIRED)
find_path(ZOOKEEPER_INCLUDE zookeeper/zookeeper.h REQUIRED)
add_library(zookeeper_client INTERFACE)
target_include_directories(zookeeper_client SYSTEM INTERFACE ${ZOOKEEPER_INCLUDE})
target_link_libraries(zookeeper_client INTERFACE ${ZOOKEEPER_ST})
