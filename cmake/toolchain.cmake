# Debian 12's own GCC 12 miscompiles coroutines: a temporary aggregate in an expression with co_await is destroyed twice.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "This is GCC ${CMAKE_CXX_COMPILER_VERSION}. Use GCC 16 or clang 19.")
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none

# A unity build compiles all sources of a target as one file (0: no limit). Each further file would
# read the same headers and compile the same templates again.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0 CACHE STRING "How many sources a unity build compiles as one")

set(Python3_FIND_UNVERSIONED_NAMES FIRST)  # the tests run with the python3 of PATH, as the scripts do

find_program(DRUIDWATCH_CCACHE ccache)
if(DRUIDWATCH_CCACHE)
  # A precompiled header defeats ccache unless it may ignore the macros and times within.
  set(CMAKE_CXX_COMPILER_LAUNCHER
      ${CMAKE_COMMAND} -E env CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime
      ${DRUIDWATCH_CCACHE})
  add_compile_options("$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>")
endif()

find_program(DRUIDWATCH_MOLD mold)
if(DRUIDWATCH_MOLD)
  add_link_options(-fuse-ld=mold)
endif()

add_compile_options(-Wall -Wextra -Wconversion)
# A designated initialiser that leaves a member to its default says just that.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_options(-Wshadow -Werror -Wno-missing-designated-field-initializers)
else()
  # GCC takes each source of a unity build for a header, and a reference from a view for a dangling one.
  add_compile_options(-Wno-missing-field-initializers -Wno-subobject-linkage -Wno-dangling-reference)
endif()

# An empty std::optional that is read ends a test at once. Sanitizers do not see that.
add_compile_definitions($<$<CONFIG:Debug>:_GLIBCXX_ASSERTIONS>)

set(DRUIDWATCH_SANITIZE "" CACHE STRING "Sanitizers, as -fsanitize= takes them")
if(DRUIDWATCH_SANITIZE)
  # The four checks that are left out take a quarter of the compile time. AddressSanitizer finds most
  # of the same faults.
  add_compile_options(-fsanitize=${DRUIDWATCH_SANITIZE}
                      -fno-sanitize=null,object-size,vptr,alignment
                      -fno-sanitize-recover=all -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${DRUIDWATCH_SANITIZE})
endif()

# Asio keeps two coroutine frames for later use, but a probe needs ten. jemalloc does that faster.
add_compile_definitions(BOOST_ASIO_DISABLE_AWAITABLE_FRAME_RECYCLING)
# Otherwise each frame comes from aligned_alloc, for which jemalloc has no fast path. `new` aligns enough.
add_compile_definitions(BOOST_ASIO_DISABLE_STD_ALIGNED_ALLOC BOOST_ASIO_DISABLE_BOOST_ALIGN)
# A check calls `new`, `delete` and memcpy very often. This saves a jump in each call.
add_compile_options(-fno-plt)

add_compile_definitions(
  BOOST_ASIO_SEPARATE_COMPILATION BOOST_BEAST_SEPARATE_COMPILATION BOOST_ASIO_NO_DEPRECATED FMT_SHARED)
