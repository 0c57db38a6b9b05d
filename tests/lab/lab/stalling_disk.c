/* Preloaded into a server. fsync and fdatasync wait while the file exists that DISK_STALLS_WHILE names.
   If the file holds a number, each call waits only for so many milliseconds. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static void wait_for_disk(void) {
    const char *file = getenv("DISK_STALLS_WHILE");
    FILE *content = file ? fopen(file, "r") : NULL;
    if (!content) return;
    unsigned milliseconds = 0;
    const int is_slow = fscanf(content, "%u", &milliseconds) == 1;
    fclose(content);
    if (is_slow) usleep(1000 * milliseconds);
    while (!is_slow && access(file, F_OK) == 0) usleep(10000);
}

int fsync(int descriptor) {
    wait_for_disk();
    return (int)syscall(SYS_fsync, descriptor);
}

int fdatasync(int descriptor) {
    wait_for_disk();
    return (int)syscall(SYS_fdatasync, descriptor);
}
