#include "cli/main.hpp"

/// Settings of jemalloc. By default, each thread gets an arena of its own, and an idle arena does
/// not give its free memory back.
const char* malloc_conf = "narenas:1,dirty_decay_ms:2000";

int main(int argc, char** argv) { return druidwatch::cli::main(argc, argv); }
