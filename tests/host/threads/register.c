/* tests/host/threads/register.c - a store for one key on one node, with one thread for each
 * message. With the argument `unlocked`, it releases its lock between the two halves of a cas.
 * `file` and `spin` are correct, but flush with a lock that Ringside's library does not replace.
 * `near` and `page` flush with a second mutex, and differ only in its distance from the first. */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *style;
static struct {
    alignas(64) pthread_mutex_t mutex; /* in glibc, a mutex may begin zeroed */
} slots[4096 / 64 + 1];
static pthread_mutex_t *const lock = &slots[0].mutex;
static pthread_mutex_t *output_lock;
static pthread_spinlock_t spin_lock;
static long value = -1; /* absent */

static long number_after(const char *line, const char *key)
{
    return strtol(strstr(line, key) + strlen(key), NULL, 10);
}

static void execute(const char *line, char *answer)
{
    if (strstr(line, "\"init\"") != NULL) {
        sprintf(answer, "\"init_ok\"");
    } else if (strstr(line, "\"write\"") != NULL) {
        value = number_after(line, "\"value\":");
        sprintf(answer, "\"write_ok\"");
    } else if (value < 0) {
        sprintf(answer, "\"error\",\"code\":20");
    } else if (strstr(line, "\"read\"") != NULL) {
        sprintf(answer, "\"read_ok\",\"value\":%ld", value);
    } else if (value != number_after(line, "\"from\":")) {
        sprintf(answer, "\"error\",\"code\":22");
    } else {
        if (strcmp(style, "unlocked") == 0) {
            pthread_mutex_unlock(lock);
            pthread_mutex_lock(lock);
        }
        value = number_after(line, "\"to\":");
        sprintf(answer, "\"cas_ok\"");
    }
}

static void *handle(void *line)
{
    char source[32], answer[64];
    sscanf(strstr(line, "\"src\":"), "\"src\":\"%31[^\"]", source);
    pthread_mutex_lock(lock);
    execute(line, answer);
    pthread_mutex_unlock(lock);

    if (output_lock != NULL) pthread_mutex_lock(output_lock);
    if (strcmp(style, "spin") == 0) pthread_spin_lock(&spin_lock);
    if (strcmp(style, "file") == 0) flockfile(stdout);
    printf("{\"src\":\"n1\",\"dest\":\"%s\",\"body\":{\"type\":%s,\"in_reply_to\":%ld}}\n", source,
           answer, number_after(line, "\"msg_id\":"));
    fflush(stdout);
    if (strcmp(style, "spin") == 0) pthread_spin_unlock(&spin_lock);
    if (strcmp(style, "file") == 0) funlockfile(stdout);
    if (output_lock != NULL) pthread_mutex_unlock(output_lock);

    free(line);
    return NULL;
}

int main(int argc, char **argv)
{
    style = argv[argc - 1];
    if (strcmp(style, "near") == 0) output_lock = &slots[1].mutex;
    if (strcmp(style, "page") == 0) output_lock = &slots[4096 / 64].mutex;
    pthread_spin_init(&spin_lock, PTHREAD_PROCESS_PRIVATE);
    for (char line[4096]; fgets(line, sizeof(line), stdin) != NULL;) {
        pthread_t thread;
        if (pthread_create(&thread, NULL, handle, strdup(line)) != 0) return 1;
        pthread_detach(thread);
    }
    return 0;
}
