#include "cli/main.hpp"

#include <openssl/crypto.h>

/// Settings of jemalloc. By default, each thread gets an arena of its own, and an idle arena does
/// not give its free memory back. And each thread would keep free blocks of up to 32 kB.
const char* malloc_conf = "narenas:1,tcache_max:1024,dirty_decay_ms:2000";

int main(int argc, char** argv) {
    // OpenSSL must not free its state at the exit: a thread of `net::Background` may still use it.
    OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);
    return druidwatch::cli::main(argc, argv);
}
