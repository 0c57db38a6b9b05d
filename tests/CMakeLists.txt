find_package(Catch2 REQUIRED)  # 2.13 or 3; support/catch.hpp includes what there is
find_package(Python3 REQUIRED COMPONENTS Interpreter)

# Builders of views that several test programs share.
add_library(druidwatch_test_support STATIC support/scene.cpp support/scene_zookeeper.cpp support/scene_druid.cpp)
target_link_libraries(druidwatch_test_support PUBLIC druidwatch_analysis)
target_include_directories(druidwatch_test_support PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
apply_common_options(druidwatch_test_support UNOPTIMISED)

# Whole snapshots, told as stories, for the exporters' tests and for a browser's.
add_library(druidwatch_test_stories STATIC support/story.cpp)
target_link_libraries(druidwatch_test_stories PUBLIC druidwatch_watch druidwatch_test_support)
target_compile_definitions(druidwatch_test_stories PRIVATE DRUIDWATCH_VERSION="${PROJECT_VERSION}")
apply_common_options(druidwatch_test_stories UNOPTIMISED)
add_executable(page_server browser/page_server.cpp browser/told_day.cpp)
target_link_libraries(page_server PRIVATE druidwatch_exporters druidwatch_test_stories)
apply_common_options(page_server UNOPTIMISED)

add_subdirectory(simulation)

# What exporters/prometheus/METRICS.md has to say.
add_executable(print_metrics checks/print_metrics.cpp)
target_link_libraries(print_metrics PRIVATE druidwatch_exporters)
apply_common_options(print_metrics UNOPTIMISED)

# Every alert, for the check of the runbooks.
add_executable(print_catalog checks/print_catalog.cpp)
target_link_libraries(print_catalog PRIVATE druidwatch_alerting)
apply_common_options(print_catalog UNOPTIMISED)

# What docs/configuration.md has to say.
add_executable(print_configuration checks/print_configuration.cpp)
target_link_libraries(print_configuration PRIVATE druidwatch_config)
apply_common_options(print_configuration UNOPTIMISED WITHOUT_MODEL)

# The example output in the manual.
add_executable(print_examples checks/print_examples.cpp)
target_link_libraries(print_examples PRIVATE druidwatch_cli druidwatch_test_stories)
apply_common_options(print_examples UNOPTIMISED)

# What all tests but the unit tests ask for.
add_custom_target(shipped DEPENDS packaged page_server print_catalog print_metrics print_configuration print_examples simulate)

# druidwatch_tests(NAME FOLDER [WITHOUT_MODEL] NEEDS modules): one test program per module, of all
# sources in FOLDER.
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
  apply_common_options(test_${name} UNOPTIMISED ${TESTS_UNPARSED_ARGUMENTS})
  add_test(NAME ${name} COMMAND test_${name})
  add_dependencies(tested test_${name})
endfunction()

# What the tests on real servers need.
add_custom_target(for_servers DEPENDS druidwatch page_server)

# The programs of the unit tests.
add_custom_target(tested DEPENDS druidwatch)

druidwatch_tests(base agent/base WITHOUT_MODEL NEEDS base)
druidwatch_tests(config agent/config WITHOUT_MODEL NEEDS config)
druidwatch_tests(cluster agent/cluster NEEDS cluster test_support)
druidwatch_tests(os agent/os WITHOUT_MODEL NEEDS net)
druidwatch_tests(net agent/net WITHOUT_MODEL NEEDS net)
druidwatch_tests(probes agent/probes NEEDS probes)
druidwatch_tests(invariants agent/invariants NEEDS invariants test_support)
druidwatch_tests(alerting agent/alerting NEEDS alerting test_support)
druidwatch_tests(history agent/history WITHOUT_MODEL NEEDS history)
druidwatch_tests(watch agent/watch NEEDS watch test_support)
druidwatch_tests(recording agent/recording NEEDS recording test_stories)
druidwatch_tests(stopping agent/stopping NEEDS stopping test_support)
druidwatch_tests(exporters exporters NEEDS exporters test_stories)
druidwatch_tests(cli agent/cli NEEDS cli test_support)

get_property(unit_tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${unit_tests} PROPERTIES LABELS unit TIMEOUT 300)

# add_python_test(NAME LABELS SECONDS PATH [OPTION OF add_test...]): a file or a folder of unittests.
function(add_python_test name labels timeout path)
  add_test(NAME ${name} ${ARGN} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/checks/unittests.py
                                        ${CMAKE_CURRENT_SOURCE_DIR}/${path})
  set_tests_properties(${name} PROPERTIES
    LABELS "${labels}" TIMEOUT ${timeout} SKIP_RETURN_CODE 77
    ENVIRONMENT "DRUIDWATCH_BINARY=$<TARGET_FILE:druidwatch>;PAGE_SERVER=$<TARGET_FILE:page_server>;PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/lab")
endfunction()

foreach(check floors links python_style tree workflows)
  add_test(NAME checks_${check}
           COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/checks/${check}.py)
  set_tests_properties(checks_${check} PROPERTIES LABELS checks SKIP_RETURN_CODE 77)
endforeach()
add_test(NAME checks_runbooks
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/checks/runbooks.py $<TARGET_FILE:print_catalog>)
add_test(NAME checks_examples COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/checks/examples.py ${PROJECT_BINARY_DIR})
set_tests_properties(checks_runbooks checks_examples PROPERTIES LABELS checks)
foreach(document metrics configuration)
  add_test(NAME checks_${document}_reference
           COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/checks/${document}_reference.py
                   $<TARGET_FILE:print_${document}>)
  set_tests_properties(checks_${document}_reference PROPERTIES LABELS checks)
endforeach()
foreach(folder checks scripts packaging dashboards)
  add_python_test(checks_${folder} checks 600 ${folder})
endforeach()
file(GLOB files RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS alerts/test_*.py)
foreach(path IN LISTS files)
  string(REGEX REPLACE "alerts/test_(.+)[.]py" "checks_\\1" name ${path})
  add_python_test(${name} checks 600 ${path})
endforeach()
# `scripts/test` leaves the tests with the label `rest` to `scripts/test --rest`. These build packages, or play hours of faults.
set_property(TEST checks_scripts checks_packaging checks_alert_times APPEND PROPERTY LABELS rest)
# The lab waits 300 s for a server. After that, it needs time to say what it has waited for.
add_python_test(lab_tests lab 600 lab/tests)
set_tests_properties(lab_tests PROPERTIES COST 1000)  # the longest begin first
file(GLOB files RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS browser/test_*.py)
foreach(path IN LISTS files)
  string(REGEX REPLACE "/test_(.+)[.]py" "_\\1" name ${path})
  add_python_test(${name} browser 1500 ${path})
  set_tests_properties(${name} PROPERTIES RESOURCE_LOCK browser)
endforeach()

# The files integration/test_NAME.py. CI runs those with real protocols, logins and costs, and one fault of each tier.
# These play the logic of the rules in real time, as tests/scenarios does in simulated time, or try further versions.
# Only `ctest -C Extended` runs them, before a release.
set(only_for_releases arrival calm calm_databases changes demo_incidents demo_pictures
                      druid druid_data druid_footprint druid_hangs druid_logins druid_setups freshness ingestion lost_data
                      metadata_store mysql_version named_queries notifications one_chat one_page_per_cause peers postgresql_versions
                      streams_one_copy pasted_runbooks slow_and_hidden streams_two_copies zookeeper zookeeper_defaults zookeeper_ensembles
                      zookeeper_growth zookeeper_partition)
# These have more tests with DRUIDWATCH_EXTENDED=1, so they also run before a release.
set(longer_for_releases failover_managers roll)
# Figures are promises of the program as shipped, so they run on that build. What measures wall time runs alone.
set(measure_time detection start)
# The sanitizers need file descriptors and system calls of their own, so own_troubles is here, too. Nor do they work with
# libfaketime, which certificates needs.
set(measure_cpu certificates footprint own_troubles)
# Two cores are enough for one test of each of these lists at a time. They begin first, because they take longest together.
set(start_many_jvms bad_targets dashboards druid_audit druid_tls healthy zookeeper_closed zookeeper_remedies)
set(start_many_databases database_logins failover_managers galera managed_mysql mariadb postgresql_standbys postgresql_traps writes)

file(GLOB files RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS integration/test_*.py)
foreach(path IN LISTS files ITEMS integration/rolling_restart.py)
  string(REGEX REPLACE "integration/(test_)?(.+)[.]py" "\\2" name ${path})
  if(name IN_LIST only_for_releases OR name IN_LIST longer_for_releases OR name STREQUAL rolling_restart)
    add_python_test(extended_${name} extended 5400 ${path} CONFIGURATIONS Extended)
    set_property(TEST extended_${name} APPEND PROPERTY ENVIRONMENT DRUIDWATCH_EXTENDED=1)
    set_property(TEST extended_${name} PROPERTY RUN_SERIAL ON)
    if(NOT name IN_LIST longer_for_releases)
      continue()
    endif()
  endif()
  add_python_test(integration_${name} integration 900 ${path})
  if(name IN_LIST measure_time)
    set_tests_properties(integration_${name} PROPERTIES LABELS figures RUN_SERIAL ON)
  elseif(name IN_LIST measure_cpu)
    set_tests_properties(integration_${name} PROPERTIES LABELS "figures;footprint")
  elseif(name IN_LIST start_many_jvms)
    set_tests_properties(integration_${name} PROPERTIES RESOURCE_LOCK jvms COST 1000)
  elseif(name IN_LIST start_many_databases)
    set_tests_properties(integration_${name} PROPERTIES RESOURCE_LOCK databases COST 1000)
  endif()
endforeach()
set_tests_properties(extended_changes PROPERTIES TIMEOUT 7200)  # a quiet hour, and then its faults
set_tests_properties(extended_demo_incidents PROPERTIES TIMEOUT 9000)  # about three minutes for each fault
set_tests_properties(integration_replay PROPERTIES LABELS cluster)
set_tests_properties(integration_demo_alertmanager PROPERTIES LABELS checks)

# An agent with too little CPU time must page for what dies or hangs, and for nothing else.
foreach(scene IN ITEMS "many;--masters=3000" "hang;--masters=3000;--hang" "usual;--usual;--hang;--cores=0.01")
  list(POP_FRONT scene name)
  add_test(NAME extended_short_of_cpu_${name} CONFIGURATIONS Extended
           COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/bench/short_of_cpu.py --seconds=90 ${scene})
  set_tests_properties(extended_short_of_cpu_${name} PROPERTIES LABELS extended RUN_SERIAL ON
    ENVIRONMENT "DRUIDWATCH_BINARY=$<TARGET_FILE:druidwatch>;PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/lab")
endforeach()

# The one benchmark whose figure is a promise; of another build than the shipped one it says nothing.
# It runs alone. Beside three other tests, a poll cost 1.7 times as much as one of pgbench.
if(NOT CMAKE_BUILD_TYPE STREQUAL "Debug" AND NOT DRUIDWATCH_SANITIZE)
  add_test(NAME bench_databases
           COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/bench/databases.py --without-mariadb)
  set_tests_properties(bench_databases PROPERTIES
    LABELS figures TIMEOUT 300 RUN_SERIAL ON
    ENVIRONMENT "DRUIDWATCH_BINARY=$<TARGET_FILE:druidwatch>;PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/lab")
endif()
