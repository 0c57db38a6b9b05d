# Fuzz targets, by the preset `fuzz`: one program per fuzz_<parser>.cpp. Only parsers are instrumented,
# so that the build stays short; whatever else a new target needs is listed here.
foreach(source
        base/endpoint base/parse_time base/result base/time base/url
        cluster/metadata/connect_uri cluster/metadata/database_state cluster/metadata/gtid_set cluster/zookeeper/zookeeper_answers
        net/rows net/zookeeper/zookeeper_frames
        base/answer_text base/iso_duration base/json_fields base/masking
        cluster/data/data_answers cluster/epoch cluster/failure_log cluster/druid/answers cluster/druid/balancer
        cluster/druid/master_answers cluster/druid/permission cluster/druid/properties cluster/druid/router
        cluster/druid/data_queries cluster/druid/shown_properties cluster/druid/store_read cluster/samples/sample_answers
        cluster/data/usable_replicas cluster/ingestion/stream cluster/ingestion/supervisor_answers
        cluster/ingestion/kept_rows cluster/ingestion/row_stats cluster/ingestion/stream_lag
        cluster/ingestion/publishing cluster/ingestion/task_answers cluster/ingestion/task_list cluster/named_queries/query_round
        cluster/ingestion/task_report
        probes/mysql/dialect probes/mysql/druid_activity probes/mysql/figures probes/mysql/group_state
        probes/mysql/mariadb_positions probes/mysql/node_state probes/mysql/replica_channels
        probes/postgresql/node_state cluster/metadata/manager_answers
        probes/zookeeper/member_answers probes/zookeeper/session_handshake probes/zookeeper/znodes
        base/utf8 alerting/alert alerting/remembered_json invariants/catalog invariants/verdict watch/peers/peer_report
        alerting/webhooks/told_by_peers watch/roll_claims
        cluster/cluster_view recording/checksums recording/difference recording/frame_reader recording/recording_file)
  list(APPEND parsers ${PROJECT_SOURCE_DIR}/agent/${source}.cpp)
endforeach()

add_library(fuzz_parsers STATIC target.cpp ${parsers})
# Beside a source that includes Boost.Range, a call of `end` in Boost.JSON 1.81 is ambiguous.
set_source_files_properties(${PROJECT_SOURCE_DIR}/agent/alerting/webhooks/told_by_peers.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# The linker drops the functions that no parser calls.
target_compile_options(fuzz_parsers PUBLIC -ffunction-sections -fdata-sections)
target_link_options(fuzz_parsers PUBLIC -Wl,--gc-sections)
target_include_directories(fuzz_parsers PUBLIC ${PROJECT_SOURCE_DIR}/agent
                                               ${PROJECT_SOURCE_DIR}/tests)
target_precompile_headers(fuzz_parsers PRIVATE ${PROJECT_SOURCE_DIR}/cmake/model.hpp)
target_link_libraries(fuzz_parsers PUBLIC fmt::fmt Boost::headers Boost::json Boost::url OpenSSL::Crypto ZLIB::ZLIB yaml-cpp ${CCTZ})

# A recording has a configuration, so its parser is instrumented, too. It is not optimised, because its
# many templates would take minutes.
file(GLOB_RECURSE config CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/agent/config/*.cpp)
add_library(fuzz_config STATIC ${config})
target_compile_options(fuzz_config PRIVATE -O0)

# The catalog and the checks refer to these modules. No target runs them, so they are built the fast way.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS
     ${PROJECT_SOURCE_DIR}/agent/cluster/*.cpp ${PROJECT_SOURCE_DIR}/agent/analysis/*.cpp
     ${PROJECT_SOURCE_DIR}/agent/invariants/*.cpp)
list(REMOVE_ITEM sources ${parsers})
add_library(only_linked STATIC ${sources})
target_compile_options(only_linked PRIVATE -O0 -g0 -fno-sanitize=all)

foreach(library fuzz_config only_linked)
  target_include_directories(${library} PRIVATE ${PROJECT_SOURCE_DIR}/agent)
  target_link_libraries(fuzz_parsers INTERFACE ${library})
endforeach()

# Seeds are what real servers answered: tests/fixtures, in the form that each target reads.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(seeds ${PROJECT_BINARY_DIR}/seeds)
set(findings ${PROJECT_BINARY_DIR}/findings)
file(MAKE_DIRECTORY ${findings})
add_test(NAME fuzz_seeds
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/seeds.py ${seeds})
set_tests_properties(fuzz_seeds PROPERTIES LABELS fuzz FIXTURES_SETUP seeds)

file(GLOB targets CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/fuzz_*.cpp)
foreach(source IN LISTS targets)
  get_filename_component(target ${source} NAME_WE)
  string(REGEX REPLACE "^fuzz_" "" parser ${target})
  add_executable(${target} ${source})
  target_link_libraries(${target} PRIVATE fuzz_parsers)
  target_precompile_headers(${target} REUSE_FROM fuzz_parsers)
  target_link_options(${target} PRIVATE -fsanitize=fuzzer)
  set_target_properties(${target} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
  # A moment of what scripts/fuzz does for ten minutes: the seeds, and some thousand mutations.
  add_test(NAME ${target}
           COMMAND ${target} -runs=5000 -seed=1 -timeout=10 -verbosity=0 -artifact_prefix=${findings}/${parser}-
                   ${seeds}/${parser})
  set_tests_properties(${target} PROPERTIES LABELS fuzz TIMEOUT 300 FIXTURES_REQUIRED seeds)
endforeach()
