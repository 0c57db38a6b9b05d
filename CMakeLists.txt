cmake_minimum_required(VERSION 4.4)
project(druidwatch VERSION 0.6.0 LANGUAGES CXX
        DESCRIPTION "Watches the high availability of Apache Druid clusters")

include(cmake/toolchain.cmake)
include(cmake/hardening.cmake)
include(cmake/dependencies.cmake)

option(DRUIDWATCH_FUZZ "Build the fuzz targets, and nothing else" OFF)
if(DRUIDWATCH_FUZZ)
  enable_testing()
  add_subdirectory(tests/fuzz)
  return()
endif()

include(cmake/modules.cmake)
include(cmake/embed.cmake)

option(DRUIDWATCH_TESTS "Build the tests and benchmarks" ON)

# The layers of ARCHITECTURE.md, the lowest first: a module links only what stands below it.
add_module(base agent/base WITHOUT_MODEL LINK fmt::fmt Boost::json Boost::url ${CCTZ})
add_module(config agent/config WITHOUT_MODEL NEEDS base LINK yaml-cpp Boost::url
                RARE sections/*.cpp yaml/codecs.cpp yaml/reference.cpp http_client.cpp load.cpp)
add_module(cluster agent/cluster NEEDS config LINK OpenSSL::Crypto)
add_module(os agent/os WITHOUT_MODEL NEEDS base LINK PkgConfig::libsystemd)
add_module(net agent/net WITHOUT_MODEL NEEDS config os
                LINK asio_parts Boost::url PkgConfig::libpq PkgConfig::libmariadb
                     PkgConfig::libcurl PkgConfig::gssapi zookeeper_client Boost::json)
add_module(probes agent/probes NEEDS cluster net LINK Boost::json Boost::url ZLIB::ZLIB)
add_module(analysis agent/analysis NEEDS cluster)
add_module(invariants agent/invariants NEEDS analysis)
add_module(history agent/history WITHOUT_MODEL NEEDS cluster net LINK Boost::json SQLite3::SQLite3)
add_module(incidents agent/incidents NEEDS invariants history LINK Boost::json)
add_module(alerting agent/alerting NEEDS incidents net LINK Boost::json)
add_module(watch agent/watch NEEDS probes invariants alerting history)
add_module(recording agent/recording NEEDS watch LINK Boost::json ZLIB::ZLIB)
add_module(stopping agent/stopping NEEDS watch LINK Boost::json
                RARE advi*.cpp answer.cpp dead_nodes.cpp details_reader.cpp plan.cpp request.cpp stop.cpp
                     stop_database.cpp stop_leaders.cpp stop_queries.cpp stop_workers.cpp window_request.cpp
                     roll_state.cpp)
add_module(exporters exporters NEEDS recording stopping
                LINK PkgConfig::prometheus PkgConfig::cmark_gfm Boost::json Boost::url ZLIB::ZLIB crypt
                RARE prometheus/reference.cpp web/access/web_config*.cpp web/runbooks/*.cpp
                     web/stop_adviser.cpp)
if(TARGET PkgConfig::libisal)
  target_link_libraries(druidwatch_exporters PRIVATE PkgConfig::libisal)
  target_compile_definitions(druidwatch_exporters PRIVATE DRUIDWATCH_ISAL)
endif()
druidwatch_embed(druidwatch_exporters embedded_page exporters/web/page *.html *.css *.js)
druidwatch_embed(druidwatch_exporters embedded_api exporters/web/api openapi.json)
druidwatch_embed(druidwatch_alerting embedded_runbooks alerts/runbooks *.md)
add_module(cli agent/cli NEEDS exporters LINK Boost::program_options RARE *.cpp)
configure_file(cmake/version.hpp.in generated/version.hpp @ONLY)
target_include_directories(druidwatch_cli PUBLIC ${PROJECT_BINARY_DIR})

add_executable(druidwatch agent/main.cpp)
target_link_libraries(druidwatch PRIVATE druidwatch_cli)
# With 10,000 masters, glibc's malloc took a quarter of the CPU time.
if(TARGET PkgConfig::jemalloc)
  target_link_libraries(druidwatch PRIVATE PkgConfig::jemalloc)
endif()
apply_common_options(druidwatch WITHOUT_MODEL)
target_link_options(druidwatch PRIVATE ${link_as_pie} -Wl,--gc-sections)
install(TARGETS druidwatch RUNTIME)
add_subdirectory(packaging)

if(DRUIDWATCH_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
