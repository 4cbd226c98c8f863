// SPDX-License-Identifier: Apache-2.0
// PowerFailureTest preloads this library. Before each sync, rename and removal, it prints a line and waits for a byte
// on the standard input. The test plays the disk, so nothing is really synced.
#define _GNU_SOURCE
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

// The caller holds the mutex.
static void report(const char *event, const char *path) {
    char answer;
    dprintf(STDOUT_FILENO, "%s %s\n", event, path);
    if (read(STDIN_FILENO, &answer, 1) != 1) {
        _exit(1);
    }
}

static int report_sync(const char *path) {
    pthread_mutex_lock(&mutex);
    report("sync", path);
    pthread_mutex_unlock(&mutex);
    return 0;
}

int fsync(int descriptor) {
    char path[64];
    snprintf(path, sizeof path, "/proc/%d/fd/%d", getpid(), descriptor);
    return report_sync(path);
}

int fdatasync(int descriptor) {
    return fsync(descriptor);
}

// Counts as a sync of the whole file that is mapped at the address.
int msync(void *address, size_t length, int flags) {
    char line[4096];
    unsigned long start, end;
    FILE *maps = fopen("/proc/self/maps", "r");
    while (fgets(line, sizeof line, maps)) {
        sscanf(line, "%lx-%lx", &start, &end);
        if (start <= (unsigned long) address && (unsigned long) address < end && strchr(line, '/')) {
            line[strcspn(line, "\n")] = 0;
            report_sync(strchr(line, '/'));
            break;
        }
    }
    fclose(maps);
    return 0;
}

int rename(const char *from, const char *to) {
    pthread_mutex_lock(&mutex);
    report("rename", from);
    int result = renameat(AT_FDCWD, from, AT_FDCWD, to);
    pthread_mutex_unlock(&mutex);
    return result;
}

static int report_and_remove(const char *path, int flags) {
    pthread_mutex_lock(&mutex);
    report("remove", path);
    int result = unlinkat(AT_FDCWD, path, flags);
    pthread_mutex_unlock(&mutex);
    return result;
}

int unlink(const char *path) {
    return report_and_remove(path, 0);
}

int remove(const char *path) {
    return report_and_remove(path, 0) == 0 ? 0 : report_and_remove(path, AT_REMOVEDIR);
}
