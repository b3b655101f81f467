/*
 * What platform/moddable uses of ESP-IDF 6.0 and of the SDK's host, so that its C compiles without them. It stands for each
 * of their headers (esp-headers.ts). XS, lwIP and mbed TLS bring their real headers.
 */
#ifndef BALSA_ESP_IDF_H
#define BALSA_ESP_IDF_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include "../../../platform/qemu/esp-idf/esp_now.h"

enum { ESP_MAC_WIFI_STA = 1, WIFI_PS_NONE, ESP_PARTITION_TYPE_DATA, ESP_PARTITION_SUBTYPE_ANY };
#define CONFIG_IDF_TARGET "esp32"
#define MALLOC_CAP_8BIT 4u
#define MALLOC_CAP_DMA 8u
#define MALLOC_CAP_INTERNAL 2048u
#define pdMS_TO_TICKS(MILLISECONDS) ((uint32_t)(MILLISECONDS))

int64_t esp_timer_get_time(void);
uint32_t esp_random(void);
esp_err_t esp_read_mac(uint8_t *mac, int type);
esp_err_t esp_wifi_set_ps(int type);
esp_err_t esp_wifi_stop(void);
#define RTC_DATA_ATTR
void esp_deep_sleep(uint64_t microseconds);
void esp_restart(void);
unsigned esp_reset_reason(void);
esp_err_t esp_task_wdt_reset(void);
size_t heap_caps_get_free_size(uint32_t capabilities);
size_t heap_caps_get_minimum_free_size(uint32_t capabilities);
size_t heap_caps_get_largest_free_block(uint32_t capabilities);
unsigned uxTaskGetStackHighWaterMark(void *task);
unsigned uxQueueSpacesAvailable(void *queue);

enum { ESP_IPADDR_TYPE_V4, ESP_NETIF_DNS_MAIN = 0 };
typedef struct esp_netif_obj esp_netif_t;
typedef struct { uint32_t addr; } esp_ip4_addr_t;
typedef struct { struct { union { esp_ip4_addr_t ip4; } u_addr; uint8_t type; } ip; } esp_netif_dns_info_t;
esp_err_t esp_netif_init(void);
esp_err_t esp_netif_str_to_ip4(const char *text, esp_ip4_addr_t *address);
esp_netif_t *esp_netif_get_handle_from_ifkey(const char *key);
esp_err_t esp_netif_set_dns_info(esp_netif_t *interface, int type, esp_netif_dns_info_t *server);

typedef struct {
	uint32_t size, erase_size;
} esp_partition_t;
const esp_partition_t *esp_partition_find_first(int type, int subtype, const char *label);
esp_err_t esp_partition_read(const esp_partition_t *partition, size_t offset, void *target, size_t size);
esp_err_t esp_partition_write(const esp_partition_t *partition, size_t offset, const void *source, size_t size);
esp_err_t esp_partition_erase_range(const esp_partition_t *partition, size_t offset, size_t size);

#define OTA_WITH_SEQUENTIAL_WRITES 0xfffffffe
typedef uint32_t esp_ota_handle_t;
typedef enum { ESP_OTA_IMG_PENDING_VERIFY = 1 } esp_ota_img_states_t;
typedef struct {
	uint8_t app_elf_sha256[32];
} esp_app_desc_t;
const esp_app_desc_t *esp_app_get_description(void);
const esp_partition_t *esp_ota_get_running_partition(void);
const esp_partition_t *esp_ota_get_next_update_partition(const esp_partition_t *from);
esp_err_t esp_ota_get_state_partition(const esp_partition_t *partition, esp_ota_img_states_t *state);
esp_err_t esp_ota_get_partition_description(const esp_partition_t *partition, esp_app_desc_t *description);
esp_err_t esp_ota_begin(const esp_partition_t *partition, size_t size, esp_ota_handle_t *update);
esp_err_t esp_ota_write(esp_ota_handle_t update, const void *source, size_t size);
esp_err_t esp_ota_end(esp_ota_handle_t update);
esp_err_t esp_ota_abort(esp_ota_handle_t update);
esp_err_t esp_ota_set_boot_partition(const esp_partition_t *partition);
esp_err_t esp_ota_mark_app_valid_cancel_rollback(void);
esp_err_t esp_ota_mark_app_invalid_rollback(void);

typedef struct esp_timer *esp_timer_handle_t;
typedef struct {
	void (*callback)(void *context);
} esp_timer_create_args_t;
esp_err_t esp_timer_create(const esp_timer_create_args_t *arguments, esp_timer_handle_t *timer);
esp_err_t esp_timer_start_once(esp_timer_handle_t timer, uint64_t microseconds);
esp_err_t esp_timer_stop(esp_timer_handle_t timer);
esp_err_t esp_timer_start_periodic(esp_timer_handle_t timer, uint64_t microseconds);

#define CONFIG_ESP_TIMER_IN_IRAM 1
#define IRAM_ATTR __attribute__((section(".iram1")))
esp_err_t esp_register_freertos_tick_hook(void (*hook)(void));

typedef int portMUX_TYPE;
#define portMUX_INITIALIZER_UNLOCKED 0
#define portENTER_CRITICAL vPortEnterCritical
#define portEXIT_CRITICAL vPortExitCritical
#define portENTER_CRITICAL_SAFE vPortEnterCritical
#define portEXIT_CRITICAL_SAFE vPortExitCritical
void vPortEnterCritical(portMUX_TYPE *lock);
void vPortExitCritical(portMUX_TYPE *lock);

/* The pins of an ESP32-C3. */
typedef unsigned gpio_num_t;
enum { GPIO_NUM_MAX = 22, SOC_GPIO_VALID_OUTPUT_GPIO_MASK = 0x3fffff, PIN_FUNC_GPIO = 1, SIG_GPIO_OUT_IDX = 128 };
enum { GPIO_MODE_DISABLE = 0, GPIO_MODE_OUTPUT = 2, GPIO_FLOATING = 3 };
typedef struct {
	uint64_t pin_bit_mask;
	int mode;
} gpio_config_t;
typedef struct {
	uint32_t fun_sel, sig_out;
	bool pu, oe, oe_ctrl_by_periph;
} gpio_io_config_t;
esp_err_t gpio_config(const gpio_config_t *config);
esp_err_t gpio_get_io_config(gpio_num_t pin, gpio_io_config_t *io);
esp_err_t gpio_set_direction(gpio_num_t pin, int mode);
esp_err_t gpio_set_pull_mode(gpio_num_t pin, int mode);
esp_err_t gpio_set_level(gpio_num_t pin, uint32_t level);
/* The real one is inline, and only writes a register. */
void gpio_ll_set_level(void *registers, uint32_t pin, uint32_t level);
void gpio_ll_output_disable(void *registers, uint32_t pin);
void gpio_ll_set_output_enable_ctrl(void *registers, uint8_t pin, bool isByPeripheral, bool isInverted);
enum { GPIO_ENABLE_REG = 0x60004020, ESP_RST_TASK_WDT = 6 };
uint32_t REG_READ(uint32_t address);
void esp_reset_reason_set_hint(int reason);
#define GPIO_LL_GET_HW(NUMBER) NULL
bool esp_gpio_is_reserved(uint64_t pins);
esp_err_t esp_register_shutdown_handler(void (*handler)(void));

typedef int uart_port_t;
esp_err_t uart_driver_install(uart_port_t port, int inputBytes, int outputBytes, int events, void *queue, int flags);
int uart_read_bytes(uart_port_t port, void *target, uint32_t size, uint32_t ticks);
int uart_write_bytes(uart_port_t port, const void *source, size_t size);
esp_err_t uart_get_tx_buffer_free_size(uart_port_t port, size_t *size);
esp_err_t uart_wait_tx_done(uart_port_t port, uint32_t ticks);

typedef struct {
	uint32_t tx_buffer_size, rx_buffer_size;
} usb_serial_jtag_driver_config_t;
esp_err_t usb_serial_jtag_driver_install(usb_serial_jtag_driver_config_t *config);
int usb_serial_jtag_read_bytes(void *target, uint32_t size, uint32_t ticks);
int usb_serial_jtag_write_bytes(const void *source, size_t size, uint32_t ticks);
esp_err_t usb_serial_jtag_wait_tx_done(uint32_t ticks);

int modMessagePostToMachine(void *machine, uint8_t *message, uint16_t length,
	void (*deliver)(void *machine, void *context, uint8_t *message, uint16_t length), void *context);
/* Only an ESP32's machine has this field. Any other pointer does as well. */
#define msgQueue stack

/* Of a later XS than that of the emulated board. */
#define xsmcToUnsigned(SLOT) fxToUnsigned(the, &(SLOT))

/* lwIP as ESP-IDF sets it up: calls are messages to its thread, and its memory is the heap. */
#define LWIP_TCPIP_CORE_LOCKING 0
#define LWIP_IGMP 1
#define LWIP_DNS 1
/* The search for a random port would never end with this LWIP_RAND. */
#define LWIP_DNS_SECURE 0
#define DNS_SERVER_ADDRESS(server) ipaddr_aton("192.168.1.2", server)
#define LWIP_RAND() 7U
#define MEM_ALIGNMENT 8U
#define MEM_LIBC_MALLOC 1
#define MEMP_MEM_MALLOC 1
#define mem_clib_malloc lwipAllocate
#define mem_clib_free lwipFree
void *lwipAllocate(size_t bytes);
void lwipFree(void *block);
/* What the sockets do not need. */
#define CHECKSUM_CHECK_IP 0
#define IP_FRAG 0
#define IP_REASSEMBLY 0
#define LWIP_ARP 0
#define LWIP_ICMP 0
#define LWIP_NETCONN 0
#define LWIP_SOCKET 0
#define LWIP_STATS 0
#define LWIP_TCP 0
#define LWIP_DONT_PROVIDE_BYTEORDER_FUNCTIONS
/* What lwIP wants of a port with threads. */
typedef void *sys_sem_t, *sys_mutex_t, *sys_mbox_t, *sys_thread_t, *sys_prot_t;

#endif
