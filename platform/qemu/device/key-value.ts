/** The SDK's module `embedded:storage/key-value`, as far as the firmware uses it. */
import { settingRead, settingWrite } from "./drivers";

export default {
	open: () => ({ read: settingRead, write: settingWrite, delete: (key: string) => settingWrite(key, "") }),
};
