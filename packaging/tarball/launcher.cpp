// bin/druidwatch of the tarball. It starts the real program with the bundled glibc.
//
// A program names its loader by an absolute path, but the tarball runs from any folder. So this
// static program finds the folder, and replaces itself with the loader there.

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <vector>

#include <sys/auxv.h>
#include <unistd.h>

#include "os/bundled_libraries.hpp"

int main(int argc, char** argv) {
    // Unlike /proc/self/exe, this needs no /proc.
    // NOLINTNEXTLINE(performance-no-int-to-ptr)
    const auto* self = reinterpret_cast<const char*>(getauxval(AT_EXECFN));
    const auto folder =
        std::filesystem::canonical(self).parent_path().parent_path() / "lib/druidwatch";
    // `ps` and `pkill` know the process by the name of the loader's file.
    const auto loader = folder / "loader/druidwatch";
    const auto program = folder / "druidwatch";

    // The loader splits a path at each colon, but not the folder of the program that $ORIGIN stands
    // for.
    std::vector<const char*> arguments{loader.c_str(), "--inhibit-cache", "--library-path",
                                       "$ORIGIN", program.c_str()};
    arguments.insert(arguments.end(), argv + 1, argv + argc + 1);
    setenv(druidwatch::os::bundled_libraries_variable, folder.c_str(), 1);
    execv(loader.c_str(), const_cast<char**>(arguments.data()));
    std::perror(loader.c_str());
    std::fputs(
        "druidwatch needs the folder lib beside bin. Do not copy the program: make a symbolic link "
        "to it.\n",
        stderr);
    return 127;
}
