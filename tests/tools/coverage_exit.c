/* tests/tools/coverage_exit.c - saves a process's line counts when it calls _exit.
 *
 * gcov writes its counts in an exit handler. Peers and workers are forked processes that end with
 * _exit, which runs no handlers, so their lines would seem to be untested. For `make coverage`, the
 * linker sends every call of _exit here instead. A killed process still loses its counts. */

void __gcov_dump(void);
[[noreturn]] void __real__exit(int code);
[[noreturn]] void __wrap__exit(int code);

void __wrap__exit(int code)
{
    __gcov_dump();
    __real__exit(code);
}
