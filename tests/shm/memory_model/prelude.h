/* tests/shm/memory_model/prelude.h - precedes each C file of the model. */
#ifndef TESTS_SHM_MEMORY_MODEL_PRELUDE_H
#define TESTS_SHM_MEMORY_MODEL_PRELUDE_H

#include "shm/trace.h"

#include <string.h>
#include <unistd.h>

#define memcpy model_memcpy
#define syscall model_syscall
#define write model_write

/* Use few slots, so that the writer soon overtakes a reader. */
#undef TRACE_EVENTS
#define TRACE_EVENTS 2u

#endif
