// SPDX-License-Identifier: Apache-2.0
package plugin;

import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Configuration;

/** Its class file does not lead to the class that uses a deleted type. */
@Configuration(proxyBeanMethods = false)
@ComponentScan(resourcePattern = "TakesStalls.class")
public class ScansForBeans {}
