/* tests/shm/shm_doorbell_test.c - the doorbell: how it wakes a sleeping process, when the process
 * must not sleep, and that no sleep lasts forever. */
#include "shm/doorbell.h"
#include "tests/harness/cmocka.h"
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

static struct doorbell *doorbell; /* shared with child processes */
static int event;

static int set_up(void **state)
{
    UNUSED(state);
    doorbell =
        mmap(NULL, sizeof(*doorbell), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    event = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    return doorbell == MAP_FAILED || event < 0 ? -1 : 0;
}

static int tear_down(void **state)
{
    UNUSED(state);
    close(event);
    return munmap(doorbell, sizeof(*doorbell));
}

static bool readable(void)
{
    struct pollfd fd = { .fd = event, .events = POLLIN };
    return poll(&fd, 1, 0) == 1;
}

static void ringing_increments_the_counter_and_keeps_the_state(void **state)
{
    static const uint32_t states[] = { DOORBELL_AWAKE, DOORBELL_SLEEPING, DOORBELL_POLLING, 77 };
    UNUSED(state);
    for (size_t i = 0; i < COUNT(states); i++) {
        uint32_t before = atomic_load(&doorbell->calls);
        atomic_store(&doorbell->state, states[i]);
        doorbell_ring(doorbell, -1);
        assert_int_equal(atomic_load(&doorbell->state), states[i]);
        assert_int_equal(atomic_load(&doorbell->calls), before + 1);
    }
}

static void only_a_polling_owner_receives_the_event(void **state)
{
    uint64_t count;
    UNUSED(state);
    doorbell_end_sleep(doorbell);
    doorbell_ring(doorbell, event);
    assert_false(readable());
    doorbell_begin_sleep(doorbell, DOORBELL_SLEEPING);
    doorbell_ring(doorbell, event);
    assert_false(readable());
    doorbell_begin_sleep(doorbell, DOORBELL_POLLING);
    doorbell_ring(doorbell, event);
    doorbell_ring(doorbell, event);
    assert_true(readable());
    assert_int_equal(read(event, &count, sizeof(count)), sizeof(count));
    doorbell_end_sleep(doorbell);
}

static void full_event_counter_does_not_block(void **state)
{
    uint64_t most = UINT64_MAX - 1, count;
    UNUSED(state);
    assert_int_equal(write(event, &most, sizeof(most)), sizeof(most));
    doorbell_begin_sleep(doorbell, DOORBELL_POLLING);
    doorbell_ring(doorbell, event);
    assert_int_equal(read(event, &count, sizeof(count)), sizeof(count));
    assert_true(count == most);
    doorbell_end_sleep(doorbell);
}

static void wait_without_a_ring_times_out(void **state)
{
    static const uint64_t deadlines[] = {
        0, 1, TIME_NEVER
    }; /* without a deadline, a sleep lasts one second (B3) */
    UNUSED(state);
    doorbell_listen(doorbell);
    for (size_t i = 0; i < COUNT(deadlines); i++) {
        uint32_t before = atomic_load(&doorbell->timeouts);
        doorbell_wait(doorbell, deadlines[i]);
        assert_int_equal(atomic_load(&doorbell->state), DOORBELL_AWAKE);
        assert_int_equal(atomic_load(&doorbell->timeouts), before + 1);
    }
}

/* A process does not sleep if its doorbell was rung while it was still working, or after it
 * announced that it would sleep (B2). */
static void ring_after_listening_prevents_the_sleep(void **state)
{
    UNUSED(state);
    uint32_t before = atomic_load(&doorbell->timeouts);
    for (int i = 0; i < 1000; i++) {
        doorbell_listen(doorbell);
        doorbell_ring(doorbell, -1);
        assert_false(doorbell_begin_sleep(doorbell, DOORBELL_POLLING));
        doorbell_end_sleep(doorbell);
        doorbell_wait(doorbell, TIME_NEVER);
        assert_int_equal(atomic_load(&doorbell->state), DOORBELL_AWAKE);
        doorbell_listen(doorbell);
        assert_true(doorbell_begin_sleep(doorbell, DOORBELL_SLEEPING));
        doorbell_ring(doorbell, -1);
        doorbell_wait(doorbell, TIME_NEVER);
        assert_int_equal(atomic_load(&doorbell->timeouts), before);
    }
}

static void ring_wakes_another_process(void **state)
{
    int status;
    UNUSED(state);
    doorbell_end_sleep(doorbell);
    pid_t sleeper = fork();
    assert_true(sleeper >= 0);
    if (sleeper == 0) {
        for (int try = 0; try < 60; try++) {
            uint32_t before = atomic_load(&doorbell->timeouts);
            doorbell_listen(doorbell);
            doorbell_wait(doorbell, TIME_NEVER);
            if (atomic_load(&doorbell->timeouts) == before) _exit(0);
        }
        _exit(1);
    }
    while (waitpid(sleeper, &status, WNOHANG) == 0) {
        doorbell_ring(doorbell, -1);
        usleep(1000);
    }
    assert_true(WIFEXITED(status));
    assert_int_equal(WEXITSTATUS(status), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(ringing_increments_the_counter_and_keeps_the_state),
        cmocka_unit_test(only_a_polling_owner_receives_the_event),
        cmocka_unit_test(full_event_counter_does_not_block),
        cmocka_unit_test(wait_without_a_ring_times_out),
        cmocka_unit_test(ring_after_listening_prevents_the_sleep),
        cmocka_unit_test(ring_wakes_another_process),
    };
    return cmocka_run_group_tests_name("shm doorbell", tests, set_up, tear_down);
}
