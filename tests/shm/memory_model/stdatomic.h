/* tests/shm/memory_model/stdatomic.h - stands in for <stdatomic.h>, and hands each access to the
 * model. An operation that is missing here does not compile. */
#ifndef TESTS_SHM_MEMORY_MODEL_STDATOMIC_H
#define TESTS_SHM_MEMORY_MODEL_STDATOMIC_H

#include "tests/shm/memory_model/model.h"

#define memory_order_relaxed MODEL_RELAXED
#define memory_order_acquire MODEL_ACQUIRE
#define memory_order_release MODEL_RELEASE

#define atomic_load_explicit(at, order) model_load(at, order, __FILE__, __LINE__)
#define atomic_store_explicit(at, value, order) model_store(at, value, order, __FILE__, __LINE__)
#define atomic_fetch_add_explicit(at, value, order) model_add(at, value, order, __FILE__, __LINE__)

#define atomic_load(at) atomic_load_explicit(at, MODEL_SEQ_CST)
#define atomic_store(at, value) atomic_store_explicit(at, value, MODEL_SEQ_CST)
#define atomic_fetch_add(at, value) atomic_fetch_add_explicit(at, value, MODEL_SEQ_CST)

#endif
