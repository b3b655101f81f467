/* lwIP's port to POSIX threads, as small as its UDP needs. */
#include <pthread.h>
#include <semaphore.h>

#include "lwip/sys.h"

/* As CONFIG_LWIP_TCPIP_RECVMBOX_SIZE. */
#define PLACES 32

/* The stack has one mailbox, and only its thread takes from it. */
static struct {
	sem_t filled, free;
	void *messages[PLACES];
	unsigned put, taken;
} gMailbox;
static pthread_mutex_t gPosting = PTHREAD_MUTEX_INITIALIZER, gProtection = PTHREAD_MUTEX_INITIALIZER;
static lwip_thread_fn gThread;

void sys_init(void) {}
sys_prot_t sys_arch_protect(void) { pthread_mutex_lock(&gProtection); return NULL; }
void sys_arch_unprotect(sys_prot_t level) { pthread_mutex_unlock(&gProtection); }

/* Time stands still, so no result depends on the speed of the machine. */
u32_t sys_now(void) { return 10000; }

err_t sys_sem_new(sys_sem_t *semaphore, u8_t count)
{
	*semaphore = malloc(sizeof(sem_t));
	return 0 == sem_init(*semaphore, 0, count) ? ERR_OK : ERR_MEM;
}

void sys_sem_signal(sys_sem_t *semaphore) { sem_post(*semaphore); }
u32_t sys_arch_sem_wait(sys_sem_t *semaphore, u32_t timeoutMs) { return (u32_t)sem_wait(*semaphore); }
void sys_sem_free(sys_sem_t *semaphore) { free(*semaphore); }

err_t sys_mbox_new(sys_mbox_t *mailbox, int size)
{
	sem_init(&gMailbox.filled, 0, 0);
	sem_init(&gMailbox.free, 0, PLACES);
	return ERR_OK;
}

int sys_mbox_valid(sys_mbox_t *mailbox) { return 1; }

void sys_mbox_post(sys_mbox_t *mailbox, void *message)
{
	pthread_mutex_lock(&gPosting);
	sem_wait(&gMailbox.free);
	gMailbox.messages[gMailbox.put++ % PLACES] = message;
	sem_post(&gMailbox.filled);
	pthread_mutex_unlock(&gPosting);
}

/* It waits too, so that each packet of the radio reaches the driver, which must account for it. */
err_t sys_mbox_trypost(sys_mbox_t *mailbox, void *message)
{
	sys_mbox_post(mailbox, message);
	return ERR_OK;
}

u32_t sys_arch_mbox_fetch(sys_mbox_t *mailbox, void **message, u32_t timeoutMs)
{
	sem_wait(&gMailbox.filled);
	*message = gMailbox.messages[gMailbox.taken++ % PLACES];
	sem_post(&gMailbox.free);
	return 0;
}

static void *runThread(void *argument)
{
	gThread(argument);
	return NULL;
}

sys_thread_t sys_thread_new(const char *name, lwip_thread_fn function, void *argument, int stackBytes, int priority)
{
	pthread_t thread;

	gThread = function;
	if (0 != pthread_create(&thread, NULL, runThread, argument))
		abort();
	return NULL;
}
