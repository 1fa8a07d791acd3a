/* viz/page_saver.c - writes a web page in a child process, which reports its result in a pipe. */
#include "viz/page_saver.h"

#include "viz/export/web/web_page.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static pid_t child; /* 0 if no page is being written */
static int result_fd;

/* In the child, leave the terminal to the dashboard, write the page, and describe the result. */
static void write_page(const char *path, struct recording *recording, int fd)
{
    struct selection selection = SELECTION_ALL;
    int null_fd = open("/dev/null", O_RDWR | O_CLOEXEC);
    setsid();
    for (int number = 1; number < NSIG; number++) signal(number, SIG_DFL);
    dup2(null_fd, STDIN_FILENO);
    dup2(fd, STDOUT_FILENO);
    dup2(null_fd, STDERR_FILENO);
    closefrom(STDERR_FILENO + 1);
    err_t err = web_page_write(path, &recording, 1, &selection);
    if (err != ERR_OK) dprintf(STDOUT_FILENO, "%s", err_context());
    else if (selection.to_ns == TIME_NEVER && selection.detail < DETAIL_ENTRIES)
        dprintf(STDOUT_FILENO, "saved %s without replication messages (too many); R saves all",
                path);
    else if (selection.to_ns == TIME_NEVER)
        dprintf(STDOUT_FILENO, "saved %s; open it in a browser", path);
    else
        dprintf(STDOUT_FILENO, "saved the first %llu s in %s", U(selection.to_ns / NS_PER_S), path);
    _exit(err != ERR_OK);
}

static void start(struct view *view, struct recording *recording)
{
    int fds[2];
    if (pipe2(fds, O_CLOEXEC | O_NONBLOCK) != 0) {
        view_show_message(view, false, strerror(errno));
        return;
    }
    child = fork();
    if (child == 0) write_page(view->page_to_save, recording, fds[1]);
    if (child < 0) {
        view_show_message(view, false, strerror(errno));
        close(fds[0]);
        child = 0;
    }
    close(fds[1]);
    result_fd = fds[0];
}

void page_saver_step(struct view *view, struct recording *recording)
{
    int status = 0;
    if (child != 0 && waitpid(child, &status, WNOHANG) != 0) {
        char text[MESSAGE_MAX] = "";
        bool has_text = read(result_fd, text, sizeof(text) - 1) > 0;
        view_show_message(view, has_text && status == 0,
                          has_text ? text : "the web page could not be written");
        close(result_fd);
        child = 0;
    }
    if (child != 0 && view->message[0] == L'\0') /* a long run takes several seconds */
        view_show_message(view, true, "still writing the web page ...");
    if (view->page_to_save[0] == '\0') return;
    if (child == 0) start(view, recording);
    else view_show_message(view, false, "another web page is still being written");
    view->page_to_save[0] = '\0';
}

void page_saver_finish(struct view *view, struct recording *recording, FILE *errors)
{
    while (child != 0 || view->page_to_save[0] != '\0') {
        siginfo_t info;
        /* leave the child for page_saver_step to reap */
        if (child != 0) waitid(P_PID, (id_t)child, &info, WEXITED | WNOWAIT);
        view->message_is_error = false;
        page_saver_step(view, recording);
        if (view->message_is_error) fprintf(errors, "ringside: %ls\n", view->message);
    }
}
