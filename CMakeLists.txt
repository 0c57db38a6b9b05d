cmake_minimum_required(VERSION 3.25)
project(druidwatch VERSION 0.1.0 LANGUAGES CXX
        DESCRIPTION "Watches the high availability of Apache Druid clusters")

include(cmake/toolchain.cmake)
include(cmake/dependencies.cmake)

option(DRUIDWATCH_FUZZ "Build the fuzz targets, and nothing else" OFF)
if(DRUIDWATCH_FUZZ)
  enable_testing()
  add_subdirectory(tests/fuzz)
  return()
endif()

include(cmake/rooms.cmake)
include(cmake/embed.cmake)

option(DRUIDWATCH_TESTS "Build the tests and benchmarks" ON)

# Floors of ARCHITECTURE.md, from the ground up: a room links only what stands below it.
druidwatch_room(base agent/base LINK fmt::fmt Boost::json)
druidwatch_room(config agent/config SELDOM NEEDS base LINK yaml-cpp Boost::url)
druidwatch_room(cluster agent/cluster NEEDS config)
druidwatch_room(net agent/net NEEDS config
                LINK asio_parts Boost::url PkgConfig::libpq PkgConfig::libmariadb
                     PkgConfig::libsystemd zookeeper_client spdlog::spdlog Boost::json)
druidwatch_room(probes agent/probes NEEDS cluster net LINK Boost::json Boost::url ZLIB::ZLIB)
druidwatch_room(invariants agent/invariants NEEDS cluster)
druidwatch_room(alerting agent/alerting NEEDS invariants net LINK Boost::json)
druidwatch_room(history agent/history NEEDS cluster net LINK Boost::json SQLite::SQLite3)
druidwatch_room(watch agent/watch NEEDS probes invariants alerting history)
druidwatch_room(recording agent/recording NEEDS watch LINK Boost::json ZLIB::ZLIB)
druidwatch_room(exporters exporters SELDOM NEEDS recording
                LINK PkgConfig::cmark_gfm Boost::json Boost::url PkgConfig::libisal crypt)
druidwatch_embed(druidwatch_exporters embedded_page exporters/web/page
                 index.html page.css runbook.css elements.js time.js node.js tiers.js alerts.js
                 unchecked.js lanes.js timeline.js past.js page.js)
druidwatch_embed(druidwatch_exporters embedded_api exporters/web/api openapi.json)
file(GLOB_RECURSE runbooks CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/alerts/runbooks
     alerts/runbooks/*.md)
druidwatch_embed(druidwatch_exporters embedded_runbooks alerts/runbooks ${runbooks})
druidwatch_room(cli agent/cli SELDOM NEEDS exporters LINK Boost::program_options)
configure_file(cmake/version.hpp.in generated/version.hpp @ONLY)
target_include_directories(druidwatch_cli PRIVATE ${PROJECT_BINARY_DIR})

add_executable(druidwatch agent/main.cpp)
target_link_libraries(druidwatch PRIVATE druidwatch_cli)
# With 10,000 masters, glibc's malloc took a quarter of the CPU time. Sanitizers have their own.
if(jemalloc_FOUND AND NOT DRUIDWATCH_SANITIZE)
  target_link_libraries(druidwatch PRIVATE PkgConfig::jemalloc)
endif()
druidwatch_settle(druidwatch)
install(TARGETS druidwatch RUNTIME)
add_subdirectory(packaging)

if(DRUIDWATCH_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
