find_package(Catch2 REQUIRED)  # 2.13 or 3; support/catch.hpp includes what there is
# Debian's Python comes first, because scripts/setup installs packages for that one.
find_program(Python3_EXECUTABLE python3 HINTS /usr/bin)
find_package(Python3 REQUIRED COMPONENTS Interpreter)

# Builders of views that several test programs share.
add_library(druidwatch_test_support STATIC support/scene.cpp support/scene_zookeeper.cpp support/scene_druid.cpp)
target_link_libraries(druidwatch_test_support PUBLIC druidwatch_cluster)
target_include_directories(druidwatch_test_support PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
apply_common_options(druidwatch_test_support)

# Whole snapshots, told as stories, for the exporters' tests and for a browser's.
add_library(druidwatch_test_stories STATIC support/story.cpp)
target_link_libraries(druidwatch_test_stories PUBLIC druidwatch_watch druidwatch_test_support)
apply_common_options(druidwatch_test_stories)
add_executable(page_server browser/page_server.cpp browser/told_day.cpp)
target_link_libraries(page_server PRIVATE druidwatch_exporters druidwatch_test_stories)
apply_common_options(page_server)

add_subdirectory(simulation)

# What exporters/prometheus/METRICS.md has to say.
add_executable(print_metrics checks/print_metrics.cpp)
target_link_libraries(print_metrics PRIVATE druidwatch_exporters)
apply_common_options(print_metrics)

# Every alert, for the check of the runbooks.
add_executable(print_catalog checks/print_catalog.cpp)
target_link_libraries(print_catalog PRIVATE druidwatch_alerting)
apply_common_options(print_catalog)

# What docs/configuration.md has to say.
add_executable(print_configuration checks/print_configuration.cpp)
target_link_libraries(print_configuration PRIVATE druidwatch_config)
apply_common_options(print_configuration)

# What all tests but the unit tests ask for.
add_custom_target(shipped DEPENDS packaged page_server print_catalog print_metrics print_configuration simulate)

# druidwatch_tests(NAME FOLDER NEEDS modules): one test program per module, of all sources in FOLDER.
function(druidwatch_tests name folder)
  cmake_parse_arguments(TESTS "" "" "NEEDS;LINK" ${ARGN})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*.cpp)
  if(NOT sources)
    return()
  endif()
  add_executable(test_${name} ${sources})
  list(TRANSFORM TESTS_NEEDS PREPEND druidwatch_)
  target_link_libraries(test_${name} PRIVATE ${TESTS_NEEDS} ${TESTS_LINK} Catch2::Catch2WithMain)
  target_include_directories(test_${name} PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
  target_compile_definitions(test_${name} PRIVATE
    DRUIDWATCH_FIXTURES="${CMAKE_CURRENT_SOURCE_DIR}/fixtures")
  apply_common_options_unoptimised(test_${name})
  add_test(NAME ${name} COMMAND test_${name})
  add_dependencies(tested test_${name})
endfunction()

# What the tests on real servers need.
add_custom_target(for_servers DEPENDS druidwatch page_server)

# The programs of the unit tests.
add_custom_target(tested DEPENDS druidwatch)

druidwatch_tests(base agent/base NEEDS base)
druidwatch_tests(config agent/config NEEDS config)
druidwatch_tests(cluster agent/cluster NEEDS cluster test_support)
druidwatch_tests(os agent/os NEEDS net)
druidwatch_tests(net agent/net NEEDS net)
druidwatch_tests(probes agent/probes NEEDS probes)
druidwatch_tests(invariants agent/invariants NEEDS invariants test_support)
druidwatch_tests(alerting agent/alerting NEEDS alerting probes test_support)
druidwatch_tests(history agent/history NEEDS history)
druidwatch_tests(watch agent/watch NEEDS watch test_support)
druidwatch_tests(recording agent/recording NEEDS recording test_stories)
druidwatch_tests(stopping agent/stopping NEEDS stopping test_support)
druidwatch_tests(exporters exporters NEEDS exporters test_stories)
druidwatch_tests(cli agent/cli NEEDS cli test_support)

get_property(unit_tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${unit_tests} PROPERTIES LABELS unit TIMEOUT 300)

# druidwatch_python_tests(LABEL SECONDS PATHS...): one test per file or folder of unittests. Those
# with real servers run in three lanes, one after the other in each: they measure the agent and not
# each other. With four lanes, ZooKeeper had no quorum for seconds, because two cores were too few.
function(druidwatch_python_tests label timeout)
  foreach(path IN LISTS ARGN)
    get_filename_component(name ${path} NAME_WE)
    string(REGEX REPLACE "^test_" "" name ${name})
    add_test(NAME ${label}_${name}
             COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/checks/unittests.py ${path})
    set_tests_properties(${label}_${name} PROPERTIES
      LABELS ${label} TIMEOUT ${timeout} SKIP_RETURN_CODE 77
      ENVIRONMENT "DRUIDWATCH_BINARY=$<TARGET_FILE:druidwatch>;PAGE_SERVER=$<TARGET_FILE:page_server>;PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/lab")
    # Figures are promises of the program as shipped, so they run on that build. A footprint is CPU
    # time, and may be taken beside other tests.
    if(name MATCHES "^(start|detection|outages)$")
      set_tests_properties(${label}_${name} PROPERTIES LABELS figures)
    elseif(name MATCHES "footprint$")
      set_tests_properties(${label}_${name} PROPERTIES LABELS "figures;footprint" COST 1000)
    endif()
    if(name MATCHES "^(bad_targets|alertmanager_outage|detection|configuration|start)$")
      # A minute and a half at most; under sanitizers twice that.
      set_tests_properties(${label}_${name} PROPERTIES TIMEOUT 300)
    endif()
    # The lanes take about twenty minutes each: what needs Druid, what is about ZooKeeper, and the
    # rest. Beside them runs what hardly takes a core: what must stay calm for long, or waits for
    # Alertmanager. What measures wall time has the lanes all to itself.
    if(name MATCHES "^(calm|notifications|druid$|zookeeper_defaults$)")
      set_tests_properties(${label}_${name} PROPERTIES COST 1000)  # the longest begin first
    endif()
    if(name STREQUAL "druid_setups")
      # Its twenty servers answer for twenty clusters, so they need both cores.
      set_tests_properties(${label}_${name} PROPERTIES
        COST 2000 RESOURCE_LOCK "druid;zookeeper;servers;calm;calm_databases")
    elseif(name MATCHES "^calm")
      set_tests_properties(${label}_${name} PROPERTIES RESOURCE_LOCK ${name})
    elseif(name MATCHES "^(failover_managers|database_logins|first_look)$")
      set_tests_properties(${label}_${name} PROPERTIES RESOURCE_LOCK calm_databases)
    elseif(name MATCHES "^(notifications|webhooks|http_settings|own_troubles|ok_to_stop|harmless)$")
      # no lane
    elseif(name MATCHES "^(start|detection|outages)$")
      set_tests_properties(${label}_${name} PROPERTIES RESOURCE_LOCK "druid;zookeeper;servers")
    elseif(name MATCHES "^(druid|dashboards|one_page|restarts|bad_targets)")
      set_tests_properties(${label}_${name} PROPERTIES RESOURCE_LOCK druid)
    elseif(name MATCHES "^(zookeeper|peers)")
      set_tests_properties(${label}_${name} PROPERTIES RESOURCE_LOCK zookeeper)
    elseif(label STREQUAL "integration")
      set_tests_properties(${label}_${name} PROPERTIES RESOURCE_LOCK servers)
    elseif(NOT label STREQUAL "checks")
      set_tests_properties(${label}_${name} PROPERTIES RESOURCE_LOCK ${label})
    endif()
  endforeach()
endfunction()

foreach(check floors python_style tree)
  add_test(NAME checks_${check}
           COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/checks/${check}.py)
  set_tests_properties(checks_${check} PROPERTIES LABELS checks SKIP_RETURN_CODE 77)
endforeach()
add_test(NAME checks_runbooks
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/checks/runbooks.py $<TARGET_FILE:print_catalog>)
set_tests_properties(checks_runbooks PROPERTIES LABELS checks)
foreach(document metrics configuration)
  add_test(NAME checks_${document}_reference
           COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/checks/${document}_reference.py
                   $<TARGET_FILE:print_${document}>)
  set_tests_properties(checks_${document}_reference PROPERTIES LABELS checks)
endforeach()
druidwatch_python_tests(checks 120 ${CMAKE_CURRENT_SOURCE_DIR}/checks ${CMAKE_CURRENT_SOURCE_DIR}/scripts)
# Each of these takes up to a minute of CPU time, and shares the cores with tests on real servers.
druidwatch_python_tests(checks 400 ${CMAKE_CURRENT_SOURCE_DIR}/alerts ${CMAKE_CURRENT_SOURCE_DIR}/packaging
                        ${CMAKE_CURRENT_SOURCE_DIR}/dashboards)
# The lab waits 300 s for a server. After that, it needs time to say what it has waited for.
druidwatch_python_tests(lab 600 ${CMAKE_CURRENT_SOURCE_DIR}/lab/tests)
set_tests_properties(lab_tests PROPERTIES COST 1000)  # the longest begin first
foreach(label browser integration)
  file(GLOB files CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${label}/test_*.py)
  druidwatch_python_tests(${label} 1500 ${files})
endforeach()

set_tests_properties(integration_replay PROPERTIES LABELS cluster)
# The sanitizers need file descriptors and system calls of their own.
set_tests_properties(integration_own_troubles PROPERTIES LABELS "figures;footprint")

# These files have more tests with DRUIDWATCH_EXTENDED=1. Only `ctest -C Extended` runs them so.
foreach(name druid druid_data druid_setups failover_managers metadata_store zookeeper zookeeper_defaults zookeeper_growth)
  add_test(NAME extended_${name} CONFIGURATIONS Extended
           COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/checks/unittests.py
                   ${CMAKE_CURRENT_SOURCE_DIR}/integration/test_${name}.py)
  get_test_property(integration_${name} ENVIRONMENT environment)
  set_tests_properties(extended_${name} PROPERTIES
    LABELS extended TIMEOUT 5400 RUN_SERIAL ON ENVIRONMENT "${environment};DRUIDWATCH_EXTENDED=1")
endforeach()

add_test(NAME extended_rolling_restart CONFIGURATIONS Extended
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/checks/unittests.py
                 ${CMAKE_CURRENT_SOURCE_DIR}/integration/rolling_restart.py)
get_test_property(integration_ok_to_stop ENVIRONMENT environment)
set_tests_properties(extended_rolling_restart PROPERTIES
  LABELS extended TIMEOUT 5400 RUN_SERIAL ON ENVIRONMENT "${environment}")

# The one benchmark whose figure is a promise; of another build than the shipped one it says nothing.
# It runs alone. Beside three other tests, a poll cost 1.7 times as much as one of pgbench.
if(NOT CMAKE_BUILD_TYPE STREQUAL "Debug" AND NOT DRUIDWATCH_SANITIZE)
  add_test(NAME bench_databases
           COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/bench/databases.py --without-mariadb)
  set_tests_properties(bench_databases PROPERTIES
    LABELS figures TIMEOUT 300 RESOURCE_LOCK servers
    ENVIRONMENT "DRUIDWATCH_BINARY=$<TARGET_FILE:druidwatch>;PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/lab")
endif()
