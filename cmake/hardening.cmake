# What Debian 13's dpkg-buildflags gives with hardening=+all. The agent parses input from the network, and holds passwords.
# Debug builds and builds with sanitizers are never shipped, and AddressSanitizer does not see into fortified calls.
if(CMAKE_BUILD_TYPE STREQUAL "Debug" OR DRUIDWATCH_SANITIZE)
  return()
endif()

include(CheckCXXCompilerFlag)

block(PROPAGATE CMAKE_CXX_FLAGS CMAKE_EXE_LINKER_FLAGS)
  set(flags "-fPIE -fstack-protector-strong -Wformat -Werror=format-security")

  # Each of these exists only for some processors. For others, clang may only warn.
  set(CMAKE_REQUIRED_FLAGS -Werror)
  foreach(flag -fstack-clash-protection -fcf-protection -mbranch-protection=standard)
    string(MAKE_C_IDENTIFIER "DRUIDWATCH_HAS${flag}" supported)
    check_cxx_compiler_flag(${flag} ${supported})
    if(${supported})
      string(APPEND flags " ${flag}")
    endif()
  endforeach()

  # Fortified calls need optimisation, and a second definition of the macro is an error.
  string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
  set(given " ${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${type}}")
  if(given MATCHES " -O[1-3sz]" AND NOT given MATCHES "_FORTIFY_SOURCE")
    string(APPEND flags " -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2")
  endif()

  # The last flag counts. Ours come first, so that a packager can override them.
  string(PREPEND CMAKE_CXX_FLAGS "${flags} ")
  string(PREPEND CMAKE_EXE_LINKER_FLAGS "-Wl,-z,relro,-z,now ")
endblock()

# Not for all programs, because the launcher of the tarball needs -static-pie.
set(link_as_pie -pie)
