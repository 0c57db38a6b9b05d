# A whole cluster and its agents in simulated time, see README.md.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
foreach(source IN LISTS sources)
  cmake_path(GET source PARENT_PATH folder)
  cmake_path(GET folder FILENAME group)
  set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
endforeach()

# These sources and transports/ take the place of the library druidwatch_net. If the linker finds
# a symbol twice, the agent needs one more function of that library: add it here or there.
set(net http/http_request http/proxy idle_close_detector reason_of resolver rows
        loop/concurrency_limit loop/job_queue loop/loop loop/timer_delays loop/timer_wheel loop/waiter
        tls/certificate_log tls/system_authorities tls/tls_certificate tls/tls_client tls/tls_contexts tls/tls_hello
        zookeeper/zookeeper_code)
list(TRANSFORM net REPLACE ".+" "${PROJECT_SOURCE_DIR}/agent/net/\\0.cpp")
set_source_files_properties(${net} PROPERTIES UNITY_GROUP net)

# The rest of the library druidwatch_cli needs the real network.
set(check first_view gap_text nagios terminal roll/agent_link roll/roll roll/steps
          discover/address discover/conf_folder discover/database_nodes discover/draft discover/java_properties discover/members
          discover/search discover/tree discover/suggested_limits discover/suggested_queries discover/trial discover/yaml)
list(TRANSFORM check REPLACE ".+" "${PROJECT_SOURCE_DIR}/agent/cli/\\0.cpp")
set_source_files_properties(${check} PROPERTIES UNITY_GROUP commands)

add_executable(simulate ${sources} ${net} ${check})
set_target_properties(simulate PROPERTIES UNITY_BUILD_MODE GROUP RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
target_include_directories(simulate PRIVATE ..)
target_compile_definitions(simulate PRIVATE DRUIDWATCH_SOURCES="${PROJECT_SOURCE_DIR}")
target_link_libraries(simulate PRIVATE druidwatch_exporters Boost::program_options)
if(TARGET PkgConfig::jemalloc)
  target_link_libraries(simulate PRIVATE PkgConfig::jemalloc)
  target_compile_definitions(simulate PRIVATE DRUIDWATCH_JEMALLOC)
endif()
apply_common_options(simulate)

add_test(NAME simulation COMMAND simulate)
file(GLOB scenarios CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/scenarios/*.txt)
list(FILTER scenarios EXCLUDE REGEX "/from_seeds[.]txt$")
add_test(NAME simulation_scenarios COMMAND simulate ${scenarios})
add_test(NAME simulation_from_seeds COMMAND simulate ${PROJECT_SOURCE_DIR}/tests/scenarios/from_seeds.txt)
add_test(NAME simulation_promises COMMAND simulate --promises)
add_test(NAME simulation_visitors COMMAND simulate --visitors)
add_test(NAME simulation_discover COMMAND simulate --discover --seeds 120)
add_test(NAME simulation_secrets COMMAND simulate --secrets --seeds 120)
add_test(NAME simulation_other_holds COMMAND simulate --other-holds --first 140 --seeds 60)
add_test(NAME simulation_odd_answers COMMAND simulate --odd-answers)
add_test(NAME simulation_files COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/test_files.py $<TARGET_FILE:simulate>)
get_property(simulations DIRECTORY PROPERTY TESTS)
set_tests_properties(${simulations} PROPERTIES LABELS simulation TIMEOUT 600)
set_tests_properties(simulation simulation_from_seeds simulation_odd_answers simulation_scenarios PROPERTIES PROCESSORS 2)
# `scripts/test` plays the written scenarios. The generated ones are left to `scripts/test --rest`.
list(REMOVE_ITEM simulations simulation_files simulation_promises simulation_scenarios)
set_property(TEST ${simulations} APPEND PROPERTY LABELS rest)
set_tests_properties(${simulations} PROPERTIES TIMEOUT 2400)  # there, they get only the CPU time that other tests leave
