# A module's sources compile before the modules below are archived: only linking needs those.
set(CMAKE_OPTIMIZE_DEPENDENCIES ON)

# Without optimisation, a source compiles in less than half of the time. A debug build has none anyway,
# unless it has sanitizers: without optimisation, that agent is too slow for the tests on real servers.
if(NOT CMAKE_BUILD_TYPE STREQUAL "Debug" OR DRUIDWATCH_SANITIZE)
  set(unoptimised _unoptimised)
endif()
# Such code is never shipped, so it needs no hardening.
set(unoptimised_options -O0 -fno-stack-protector -U_FORTIFY_SOURCE)

# prefer_under_sanitizers(LIBRARY): many objects have a copy of the same template or inline function, and mold
# keeps the first one. Link options come before all objects. So each program gets the copies of this optimised
# library, not those of a test or a RARE source. That saves a third of the time of the unit tests.
function(prefer_under_sanitizers library)
  if(DRUIDWATCH_SANITIZE)
    target_link_options(${library} INTERFACE $<TARGET_FILE:${library}>)
  endif()
endfunction()

# druidwatch_precompile(NAME HEADERS...): headers of this folder, compiled once. They are compiled
# once more for sources without optimisation, because the flags must be the same.
function(druidwatch_precompile name)
  list(TRANSFORM ARGN PREPEND ${PROJECT_SOURCE_DIR}/cmake/ OUTPUT_VARIABLE headers)
  foreach(suffix "" ${unoptimised})
    set(target ${name}${suffix})
    add_library(${target} STATIC EXCLUDE_FROM_ALL ${PROJECT_SOURCE_DIR}/cmake/precompiled.cpp)
    if(suffix)
      target_compile_options(${target} PRIVATE ${unoptimised_options})
    endif()
    target_precompile_headers(${target} PRIVATE ${headers})
    target_include_directories(${target} PUBLIC ${PROJECT_SOURCE_DIR}/agent ${PROJECT_SOURCE_DIR})
    target_link_libraries(${target} PUBLIC Boost::json fmt::fmt OpenSSL::SSL Threads::Threads)
  endforeach()
endfunction()

druidwatch_precompile(druidwatch_precompiled precompiled.hpp)
# Only in a unity build: other builds must notice a missing include, and compile little after a change.
# Only with clang: it keeps instantiated templates in a precompiled header.
if(CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  druidwatch_precompile(druidwatch_precompiled_model precompiled.hpp model.hpp)
endif()

# Asio, its TLS and Beast are declared everywhere and compiled here, once.
add_library(asio_parts STATIC ${PROJECT_SOURCE_DIR}/cmake/asio_parts.cpp)
target_link_libraries(asio_parts PUBLIC Boost::headers OpenSSL::SSL Threads::Threads)
prefer_under_sanitizers(asio_parts)

# apply_common_options(TARGET [UNOPTIMISED] [WITHOUT_MODEL]): what every target of the project shares:
# include roots and a precompiled header. WITHOUT_MODEL: the target does not use the views of agent/cluster.
function(apply_common_options target)
  cmake_parse_arguments(IS "UNOPTIMISED;WITHOUT_MODEL" "" "" ${ARGN})
  set(precompiled druidwatch_precompiled)
  if(TARGET druidwatch_precompiled_model AND NOT IS_WITHOUT_MODEL)
    set(precompiled druidwatch_precompiled_model)
  endif()
  if(IS_UNOPTIMISED AND unoptimised)
    string(APPEND precompiled ${unoptimised})
    target_compile_options(${target} PRIVATE ${unoptimised_options})
  endif()
  target_include_directories(${target} PUBLIC ${PROJECT_SOURCE_DIR}/agent ${PROJECT_SOURCE_DIR})
  target_precompile_headers(${target} REUSE_FROM ${precompiled})
  target_link_libraries(${target} PRIVATE ${precompiled} asio_parts)
endfunction()

# add_module(NAME FOLDER [WITHOUT_MODEL] [NEEDS modules below] [LINK libraries] [RARE patterns]): a
# library of all sources in FOLDER. RARE: the sources that run once or rarely. A build with sanitizers
# does not optimise them, and puts them into a second library. Other builds treat all sources alike.
function(add_module name folder)
  cmake_parse_arguments(MODULE "WITHOUT_MODEL" "" "NEEDS;LINK;RARE" ${ARGN})
  set(module druidwatch_${name})
  if(MODULE_WITHOUT_MODEL)
    set(options WITHOUT_MODEL)
  endif()
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${folder}/*.cpp)
  add_library(${module} STATIC)
  list(TRANSFORM MODULE_NEEDS PREPEND druidwatch_)
  target_link_libraries(${module} PUBLIC ${MODULE_NEEDS} ${MODULE_LINK})
  apply_common_options(${module} ${options})
  prefer_under_sanitizers(${module})

  if(MODULE_RARE AND DRUIDWATCH_SANITIZE)
    list(TRANSFORM MODULE_RARE PREPEND ${PROJECT_SOURCE_DIR}/${folder}/)
    file(GLOB_RECURSE rare CONFIGURE_DEPENDS ${MODULE_RARE})
    list(REMOVE_ITEM sources ${rare})
    add_library(${module}_rare STATIC ${rare})
    target_link_libraries(${module}_rare PRIVATE ${module})
    target_link_libraries(${module} INTERFACE ${module}_rare)
    apply_common_options(${module}_rare UNOPTIMISED ${options})
    # Shared libraries, such as fmt, would call the unoptimised copies if the program exported them.
    target_link_options(${module} INTERFACE LINKER:--exclude-libs,$<TARGET_FILE_NAME:${module}_rare>)
  endif()
  if(NOT sources)
    set(sources ${PROJECT_SOURCE_DIR}/cmake/precompiled.cpp)
  endif()
  target_sources(${module} PRIVATE ${sources})
endfunction()
