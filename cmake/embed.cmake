# druidwatch_embed(TARGET FUNCTION FOLDER PATTERN...): the matching files below FOLDER become FUNCTION() of
# base/embedded.hpp, each named by its place there. Markdown is named without its ending. As a script
# (cmake -P), this file writes that source.
function(druidwatch_embed target function folder)
  set(output ${PROJECT_BINARY_DIR}/${function}.cpp)
  list(TRANSFORM ARGN PREPEND ${PROJECT_SOURCE_DIR}/${folder}/ OUTPUT_VARIABLE patterns)
  file(GLOB_RECURSE inputs CONFIGURE_DEPENDS ${patterns})
  add_custom_command(
    OUTPUT ${output}
    COMMAND ${CMAKE_COMMAND} "-DFOLDER=${PROJECT_SOURCE_DIR}/${folder}" "-DINPUTS=${inputs}"
            "-DFUNCTION=${function}" "-DOUTPUT=${output}"
            -P ${PROJECT_SOURCE_DIR}/cmake/embed.cmake
    DEPENDS ${inputs} ${PROJECT_SOURCE_DIR}/cmake/embed.cmake
    VERBATIM)
  target_sources(${target} PRIVATE ${output})
  # So a changed runbook does not compile the whole module again.
  set_source_files_properties(${output} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()

if(CMAKE_SCRIPT_MODE_FILE STREQUAL CMAKE_CURRENT_LIST_FILE)
  # A list can't hold every text as it is (brackets, semicolons), so nothing here passes through one.
  set(entries "")
  foreach(input IN LISTS INPUTS)
    file(RELATIVE_PATH name ${FOLDER} ${input})
    string(REGEX REPLACE "\\.md$" "" name ${name})
    file(READ ${input} body)
    string(SHA256 hash "${body}")
    string(APPEND entries "    {\"${name}\", R\"embedded(${body})embedded\"sv, \"${hash}\"},\n")
  endforeach()
  file(WRITE ${OUTPUT} "#include \"base/embedded.hpp\"

namespace druidwatch {
namespace {

// Without the suffix sv, the compiler needs seconds to count the characters.
using namespace std::string_view_literals;

constexpr EmbeddedFile ${FUNCTION}_files[] = {
${entries}};

}  // namespace

std::span<const EmbeddedFile> ${FUNCTION}() { return ${FUNCTION}_files; }

}  // namespace druidwatch
")
endif()
